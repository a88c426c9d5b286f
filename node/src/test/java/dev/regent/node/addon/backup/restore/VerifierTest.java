package dev.regent.node.addon.backup.restore;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.catalog.BackupException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class VerifierTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          true  | the restore was canceled, because the disk of /x is almost full: free some space
          true  | pgbackrest restore failed: ERROR: [049]: unable to connect to 10.0.7.1:7627
          true  | pgbackrest restore failed: ERROR: [050]: unable to acquire lock on file
          true  | PostgreSQL failed on the restored copy: could not write to file: No space left on device
          true  | PostgreSQL failed on the restored copy: startup process was terminated by signal 9: Killed
          false | PostgreSQL failed on the restored copy: startup process was terminated by signal 11
          false | PostgreSQL failed on the restored copy: recovery ended before configured recovery target
          false | pgbackrest restore failed: ERROR: [029]: zst error: [-20] Data corruption detected
          false | pg_amcheck found corruption: heap table "out of memory", block 7
          """)
  void onlyAnErrorOfTheBackupFailsATest(boolean isCircumstance, String error) {
    assertThat(Verifier.isCausedByCircumstances(new BackupException(error)))
        .isEqualTo(isCircumstance);
  }
}
