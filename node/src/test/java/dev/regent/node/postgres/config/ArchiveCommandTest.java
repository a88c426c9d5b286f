package dev.regent.node.postgres.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ArchiveCommandTest {
  @ParameterizedTest
  @CsvSource({
    "no-such-archiver push %p,                no-such-archiver",
    "PLACE=/b OTHER=1 no-such-archiver %p,    no-such-archiver",
    "/no/such/archiver %p,                    /no/such/archiver",
    "cp %p /backup/%f,                        ''",
    "test ! -f /backup/%f && cp %p /backup/%f,''",
    "if true; then cp %p /backup/%f; fi,      ''",
    "bin/archive %p,                          ''",
    "'\"/a b/archiver\" %p',                  ''",
    "'',                                      ''",
  })
  void aProgramThatIsNotInstalledIsNamed(String command, String missing) {
    assertThat(ArchiveCommand.missingProgram(command).orElse("")).isEqualTo(missing);
  }
}
