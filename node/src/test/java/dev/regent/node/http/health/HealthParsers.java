package dev.regent.node.http.health;

import dev.regent.testing.fuzz.Parser;
import java.util.List;
import java.util.Map;

/** The parser of a health check's parameter, for {@code FuzzTest}. */
public final class HealthParsers {
  private HealthParsers() {}

  public static Parser lagLimit() {
    return Parser.ofText(
            "lag limit",
            List.of("1048576", " 1.5 MB "),
            text -> LagLimit.of(Map.of("lag", text)).isPresent())
        .withInvalid("1" + " ".repeat(100_000) + "x");
  }
}
