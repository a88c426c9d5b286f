package dev.regent.node.fencing;

import dev.regent.testing.fuzz.Parser;
import java.util.List;

/** The parser of the guard's messages, for {@code FuzzTest}. */
public final class FencingParsers {
  private FencingParsers() {}

  public static Parser guardLine() {
    return Parser.ofText(
            "guard line",
            List.of("lease 1 123456789", "killed 0 -9223372036854775808"),
            text -> GuardLine.parse(text).isPresent())
        .withInvalid("lease 1 9223372036854775808");
  }
}
