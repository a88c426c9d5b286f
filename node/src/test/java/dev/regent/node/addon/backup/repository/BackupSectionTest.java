package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackupSectionTest {
  @TempDir Path folder;

  @Test
  void withoutARepositoryNothingChanges() {
    Config config = config("one", "postgres.settings.archive_command = \"cp %p /wal\"");

    assertThat(BackupSection.withArchiving(config)).isSameAs(config);
  }

  @Test
  void aRepositoryDerivesArchivingThatComparesEqualOnAllMembers() {
    String lines = "backup.repository = \"/backups\", postgres.settings.archive_timeout = 30s";
    Config one = BackupSection.withArchiving(config("one", lines));

    assertThat(SettingsReader.read(one).postgres().own())
        .containsEntry("archive_mode", "on")
        .containsEntry("archive_timeout", "30s")
        .containsEntry(
            "archive_command",
            "pgbackrest --config=%s/one/data.backup/pgbackrest.conf --stanza=regent archive-push %%p"
                .formatted(folder));
    assertThat(WrittenSettings.of(one).shared(true))
        .isEqualTo(
            WrittenSettings.of(BackupSection.withArchiving(config("two", lines))).shared(true));
  }

  @Test
  void aBucketWithoutAnEndpointIsAtAmazon() throws Exception {
    BackupSettings settings =
        BackupSection.read(config("one", "backup.repository = \"s3://b/p?region=eu-west-1\""));

    assertThat(new PgBackRestOptions(settings).ofClient(settings.repository().orElseThrow()))
        .contains("repo1-s3-endpoint=s3.eu-west-1.amazonaws.com\n", "repo1-path=/p\n")
        .contains("repo1-retention-full-type=time\n", "repo1-retention-full=14\n");
  }

  @Test
  void aBucketWithADotIsAddressedByItsPath() throws Exception {
    BackupSettings settings =
        BackupSection.read(config("one", "backup.repository = \"s3://b.example.org/p\""));

    assertThat(new PgBackRestOptions(settings).ofClient(settings.repository().orElseThrow()))
        .contains("repo1-s3-uri-style=path\n");
  }

  @Test
  void aReadOnlyRepositoryDerivesNoArchiving() {
    Config config = config("one", "backup { repository = \"/b\", read-only = true }");

    assertThat(BackupSection.withArchiving(config)).isSameAs(config);
  }

  @Test
  void aDurationWithoutAUnitIsAWarningThatAReloadRejects() {
    Config config = BackupSection.withArchiving(config("one", "backup.full-interval = 7"));

    assertThat(SettingsReader.warnings(config))
        .singleElement()
        .asString()
        .contains("regent.backup.full-interval = 7", "read as milliseconds");
    assertThatThrownBy(() -> SettingsReader.readStrictly(config))
        .hasMessageContaining("full-interval");
  }

  @ParameterizedTest
  @CsvSource({
    "backup.interval = 1m, PT5M",
    "backup.interval = 1h, PT2H",
    "backup.interval = 1d, PT48H",
    "backup.interval = 14d, PT360H",
    "backup.interval = off,",
    "postgres.backup-overdue-after = 3d,"
  })
  void theLimitForAnOverdueBackupFollowsFromTheIntervalUnlessItIsSet(
      String line, @Nullable Duration limit) {
    assertThat(BackupSection.read(config("one", line)).overdueAfter())
        .isEqualTo(Optional.ofNullable(limit));
  }

  @Test
  void aHandWrittenPgBackRestConfigurationIsUsedForCommands() throws Exception {
    String own =
        "postgres.settings.restore_command = \"pgbackrest --stanza=old --config /etc/p.conf archive-get %f %p\"";

    assertThat(Repository.of(BackupSection.read(config("one", own))).pgBackRest().words())
        .containsExactlyInAnyOrder("pgbackrest", "--stanza=old", "--config=/etc/p.conf");
    assertThatThrownBy(() -> Repository.of(BackupSection.read(config("one", ""))))
        .hasMessageContaining("set regent.backup.repository");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup.repository = backups                                        | "/DIRECTORY"
          backup.repository = "gs://bucket"                                  | "/DIRECTORY"
          backup.repository = "s3://bucket?endpont=x"                        | "/DIRECTORY"
          backup.repository = "other:/backups"                               | other is not an arbiter
          backup.repository = "arbiter:/a b"                                 | path with a space
          backup.repository = "arbiter:/b", tls.enabled = false              | requires tls.enabled
          backup.repository = "/b", postgres.settings.archive_command = x    | remove archive_command
          backup.repository = "/b", postgres.settings.archive_mode = off     | remove archive_mode
          backup.retention = 14                                              | whole number of days
          backup.retention = 36h                                             | whole number of days
          backup.interval = 1                                                | at least 1m
          backup.start-time = "25:00"                                        | time of day
          backup.options.pg1-path = "/x"                                     | Regent sets
          backup.repositry = "/b"                                            | did you mean repository
          """)
  void aMistakeIsRejectedWithItsRemedy(String line, String message) {
    assertThatThrownBy(() -> BackupSection.withArchiving(config("one", line)))
        .hasMessageContaining(message.replace("\"", ""));
  }

  private Config config(String member, String lines) {
    return BackedUp.configuration(member, folder, 5432, lines);
  }
}
