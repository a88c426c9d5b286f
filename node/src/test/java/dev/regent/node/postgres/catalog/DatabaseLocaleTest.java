package dev.regent.node.postgres.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseLocaleTest {
  @ParameterizedTest
  @CsvSource({
    "en_US.utf8,            -i en_US -f UTF-8",
    "de_DE.UTF-8,           -i de_DE -f UTF-8",
    "de_DE.iso885915@euro,  -i de_DE@euro -f ISO-8859-15",
    "pt_BR,                 -i pt_BR -f ISO-8859-1",
  })
  void aMissingLocaleComesWithTheLineThatAddsIt(String locale, String options) {
    assertThat(DatabaseLocale.definition(locale)).isEqualTo("localedef -c %s %s", options, locale);
  }
}
