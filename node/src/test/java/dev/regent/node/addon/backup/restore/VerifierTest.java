package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.postgres.programs.LastLines;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerifierTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | pgbackrest restore failed: ERROR: [049]: unable to connect to 10.0.7.1:7627
          true  | pgbackrest restore failed: ERROR: [050]: unable to acquire lock on file
          true  | PostgreSQL failed on the restored copy: could not write to file: No space left on device
          true  | PostgreSQL failed on the restored copy: startup process was terminated by signal 9: Killed
          false | PostgreSQL failed on the restored copy: startup process was terminated by signal 11
          false | PostgreSQL failed on the restored copy: recovery ended before configured recovery target
          false | pgbackrest restore failed: ERROR: [029]: zst error: [-20] Data corruption detected
          """)
  void onlyAnErrorOfTheBackupFailsATest(boolean isCircumstance, String error) {
    assertThat(Kind.ENVIRONMENT.matches(BackupException.reported("", error)))
        .isEqualTo(isCircumstance);
  }

  @ParameterizedTest
  @CsvSource({
    "true, [HostConnectError] unable to get address for 'arbiter.db.test'",
    "false, [FileMissingError] unable to load info file"
  })
  void theWarningOfArchiveGetTellsAnUnreachableRepositoryFromADamagedOne(
      boolean isCircumstance, String cause) {
    String reason =
        LastLines.reason(
            """
        2027-01-01 23:26:31.668 P00   WARN: repo1: %s
        2027-01-01 23:26:31.668 P00  ERROR: [103]: unable to find a valid repository
        [780] FATAL:  could not restore file "000000020000000000000009" from archive
        """
                .formatted(cause));

    assertThat(reason).contains(cause);
    assertThat(Kind.ENVIRONMENT.matches(BackupException.reported("", reason)))
        .isEqualTo(isCircumstance);
  }

  @Test
  void aFullDiskDoesNotFailATest() {
    Disks full = new Disks(Map.of(Path.of("/x"), () -> 0));

    assertThatIOException().isThrownBy(() -> full.require(1)).matches(Kind.ENVIRONMENT::matches);
    assertThatIOException().isThrownBy(full.watchdog(1)::check).matches(Kind.ENVIRONMENT::matches);
  }

  @Test
  void theWordsOfRegentsOwnMessageDoNotClassifyAFailure() {
    BackupException corruption = new BackupException("corruption in the table \"out of memory\"");

    assertThat(Kind.ENVIRONMENT.matches(corruption)).isFalse();
  }
}
