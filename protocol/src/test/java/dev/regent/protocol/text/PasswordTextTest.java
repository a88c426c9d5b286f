package dev.regent.protocol.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class PasswordTextTest {
  @Test
  void aByteOrderMarkAndATrailingNewlineAreNotPartOfAPassword() {
    assertThat(PasswordText.of("\uFEFFit's a secret\r\n")).isEqualTo("it's a secret");
    assertThat(PasswordText.withoutMark("\uFEFF secret ")).isEqualTo(" secret ");
  }
}
