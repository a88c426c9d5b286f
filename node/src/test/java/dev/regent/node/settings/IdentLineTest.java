package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class IdentLineTest {
  @Test
  void acceptsNamesAndRegularExpressions() {
    assertThat(
            List.of(
                "staff alice@example.org alice",
                "staff /^(.*)@example\\.org$ \\1",
                "dn \"CN=A, O=B\" +staff"))
        .allMatch(IdentLine::isValid);
  }

  @Test
  void rejectsWhatWouldChangeOrBreakRegentsOwnMap() {
    assertThat(
            List.of(
                "regent nobody postgres",
                "staff alice",
                "staff /( alice",
                "staff a b c",
                "include a b",
                "staff @file alice",
                "staff a b\\",
                "a b c\nregent x postgres"))
        .noneMatch(IdentLine::isValid);
  }
}
