package dev.regent.node.postgres.roles;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ScramVerifierTest {
  /** The example of RFC 7677: password "pencil". */
  @Test
  void verifierEqualsTheOneThatPostgresComputes() {
    byte[] salt = Base64.getDecoder().decode("W22ZaJ0SNY7soEsUEjb6gQ==");
    assertThat(ScramVerifier.of("pencil", salt, 4096))
        .isEqualTo(
            "SCRAM-SHA-256$4096:W22ZaJ0SNY7soEsUEjb6gQ=="
                + "$WG5d8oPm3OtcPnkdi4Uo7BkeZkBFzpcXkuLmtbsT4qY="
                + ":wfPLwcE6nTWhTAmQ7tl2KeoiWGPlZqQxSrmfPwDl2dU=");
    assertThat(ScramVerifier.fits(ScramVerifier.of("pencil"), "pencil")).isTrue();
    assertThat(ScramVerifier.fits(ScramVerifier.of("pencil"), "pen")).isFalse();
    assertThat(ScramVerifier.fits("md5abc", "pencil")).isFalse();
  }

  /** Otherwise a login with the identical password would fail. */
  @ParameterizedTest
  @CsvSource({
    "\uFEFFsecret, secret", // An editor's byte order mark.
    "se\u00ADcret, secret",
    "my\u00A0secret, my secret",
    "\u2168, IX",
    "a\tb, a\tb", // SASLprep rejects this character, so the password is used unchanged.
  })
  void aPasswordIsNormalizedAsClientsNormalizeIt(String written, String sent) {
    assertThat(ScramVerifier.fits(ScramVerifier.of(written), sent)).isTrue();
  }
}
