package dev.regent.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PlainTextTest {
  @ParameterizedTest
  @CsvSource({
    "'x\nPrimary:      nobody', x | Primary:      nobody",
    "'\u001b[31mred\u009b2J', \uFFFD[31mred\uFFFD2J",
    "a\u202Eb\u2066c\u200Fd\u2028e\tf, a\uFFFDb\uFFFDc\uFFFDd | e f",
    "Größe €😀 می\u200cخواهم, Größe €😀 می\u200cخواهم",
  })
  void noCharacterControlsATerminal(String text, String plain) {
    assertThat(PlainText.of(text)).isEqualTo(plain);
  }

  @Test
  void longTextIsCutBetweenCharacters() {
    assertThat(PlainText.of("abc", 3)).isEqualTo("abc");
    assertThat(PlainText.of("ab😀c", 3)).isEqualTo("ab … (3 characters more)");
  }

  @Test
  void controlCharactersAreReplacedInEveryJsonDocument() throws Exception {
    assertThat(PlainJson.NODES.objectNode().put("a", "x\ny").path("a").asText()).isEqualTo("x | y");
    assertThat(PlainJson.mapper().readTree("{\"a\":\"x\\u001by\"}").path("a").asText())
        .isEqualTo("x\uFFFDy");
    assertThat(PlainJson.mapper().valueToTree(Map.of("a", "x\ny")).path("a").asText())
        .isEqualTo("x | y");
  }

  /** A search that began again at each space would take hours. */
  @Test
  @Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aLongRunOfSpacesIsSearchedOnce() {
    String spaces = " ".repeat(2_000_000);
    assertThat(PlainText.of(spaces + "a \n b").equals(spaces + "a | b")).isTrue();
  }
}
