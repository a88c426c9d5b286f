package dev.regent.protocol.status;

import dev.regent.protocol.text.PlainText;
import java.util.Optional;

/**
 * What a member waits for, as the decision that waits describes it.
 *
 * @param member the member on which the wait depends, which may be the waiting member itself
 * @param text a sentence that does not change while the wait lasts
 * @param forMillis how long the wait has lasted
 * @param leftMillis how much longer it should last; empty if that is unknown, or if the estimate
 *     has passed
 */
public record Wait(
    WaitReason reason, String member, String text, long forMillis, Optional<Long> leftMillis) {
  private static final int MAX_TEXT_LENGTH = 500;

  /** Removes control characters, because the text comes from another member. */
  public Wait {
    text = PlainText.of(text, MAX_TEXT_LENGTH);
  }

  /** Says how long the wait has lasted, and when it should end. */
  public String timing() {
    // A clone or a rewind reports its own estimate, in the member's row of the status.
    String unknown = reason == WaitReason.COPY ? "" : ", no estimate of the end";
    return "%d s so far%s"
        .formatted(
            forMillis / 1000,
            leftMillis
                .map(left -> ", about %d s left".formatted(Math.ceilDiv(left, 1000)))
                .orElse(unknown));
  }

  /** Returns the text with its timing. */
  public String sentence() {
    return text + "; " + timing();
  }
}
