package dev.regent.protocol.status;

import dev.regent.protocol.text.PlainText;

/**
 * The lease that a primary asks for instead of the default, because it is under load.
 *
 * @param reason a clause that can follow "because"
 */
public record LongerLease(long millis, String reason) {
  public LongerLease {
    reason = PlainText.of(reason, 200);
  }
}
