package dev.regent.node.addon.backup.repository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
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
          backup.options.repo2-path = "/x"                                   | set regent.backup.second.repository
          backup.second.repository = "/b"                                    | requires a first one
          backup { repository = "/b", second.repository = "/b/" }            | must not share
          backup { repository = "arbiter:/a", second.repository = "arbiter:/b" } | must not share
          backup { repository = "/a", second.repository = "arbiter:/b", port = 0 } | fixed port
          backup.second.options.archive-push-queue-max = 1GiB                | remove this option
          backup.second.retension = 9d                                       | did you mean retention
          backup.repository = "sftp://host/b"                                | sftp://USER@HOST
          backup.repository = "sftp://me@host:99999/b"                       | sftp://USER@HOST
          backup.repository = "azure://account"                              | azure://ACCOUNT/CONTAINER
          backup.repositry = "/b"                                            | did you mean repository
          """)
  void aMistakeIsRejectedWithItsRemedy(String line, String message) {
    assertThatThrownBy(() -> BackupSection.withArchiving(config("one", line)))
        .hasMessageContaining(message.replace("\"", ""));
  }

  @Test
  void theSecondRepositoryHasItsOwnSecretsAndLocksAndInheritsOnlyGeneralOptions() throws Exception {
    Path secrets = Files.createDirectories(folder.resolve("one/secrets"));
    Files.writeString(secrets.resolve("s3-key"), "near-key\n");
    Files.writeString(secrets.resolve("backup-passphrase"), "near-passphrase\n");
    Files.writeString(secrets.resolve("second-s3-key"), "far-key\n");
    BackupSettings first =
        BackupSection.read(
            config(
                "one",
"""
backup { repository = "s3://b/p?endpoint=near", second { repository = "s3://b/p?endpoint=far", retention = 90d } }
backup.options { process-max = 7, archive-async = y, repo1-storage-ca-file = /near.crt }"""));
    BackupSettings second = first.second().orElseThrow();

    assertThat(generated(first))
        .contains("near-key", "near-passphrase")
        .doesNotContain("far", "second-");
    assertThat(generated(second))
        .contains(
            "repo1-s3-key=far-key\n",
            "repo1-retention-full=90\n",
            "process-max=7\n",
            "/second-locks\n")
        .doesNotContain("near", "archive-async", "cipher");
    assertThat(
            Stream.of(
                    "PGBACKREST_REPO1_S3_KEY",
                    "PGBACKREST_ARCHIVE_PUSH_QUEUE_MAX",
                    "PGBACKREST_PROCESS_MAX")
                .filter(second::withholds))
        .containsExactly("PGBACKREST_REPO1_S3_KEY", "PGBACKREST_ARCHIVE_PUSH_QUEUE_MAX");
    assertThat(first.withholds("PGBACKREST_REPO1_S3_KEY")).isFalse();
  }

  @Test
  void anAzureAccountWithoutAnEndpointIsInThePublicCloud() throws Exception {
    assertThat(
            generated(
                BackupSection.read(config("one", "backup.repository = \"azure://shop/backups\""))))
        .contains(
            "repo1-azure-endpoint=blob.core.windows.net\n",
            "repo1-azure-uri-style=host\n",
            "repo1-path=/\n")
        .doesNotContain("key-type");
  }

  @Test
  void anSftpRepositoryNamesItsMissingKeyFile() {
    String lines = "backup { repository = \"/b\", second.repository = \"sftp://me@[::1]/b\" }";

    assertThatThrownBy(
            () -> generated(BackupSection.read(config("one", lines)).second().orElseThrow()))
        .hasMessageContainingAll("sftp://me@[::1]/b", "second-sftp-key");
  }

  @ParameterizedTest
  @CsvSource({
    "sftp://me:Zq81xw7Tp@host/b",
    "azure://shop/backups?sig=Zq81xw7Tp",
    "s3://key:Zq81xw7Tp@b/p"
  })
  void aSecretInALocationIsRejectedAndNotShown(String location) {
    String lines = "backup { repository = \"/b\", second.repository = \"%s\" }".formatted(location);

    assertThatThrownBy(() -> BackupSection.read(config("one", lines)))
        .hasMessageContaining("regent.backup.second.repository")
        .hasMessageNotContaining("Zq81xw7Tp");
  }

  private static String generated(BackupSettings settings) throws IOException {
    return new PgBackRestOptions(settings).ofClient(settings.repository().orElseThrow());
  }

  private Config config(String member, String lines) {
    return BackedUp.configuration(member, folder, 5432, lines);
  }
}
