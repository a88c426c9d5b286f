package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.KnownSecrets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SecretSettingsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          backup.repository                        | s3://bucket/path?endpoint=store:9000&region=eu-1
          backup.repository                        | arbiter:/var/lib/pgbackrest
          hooks.deadline                           | 10s
          postgres.hba                             | ["host all all ::/0 cert map=staff"]
          postgres.settings.log_line_prefix        | %m [%p]: user=%u,db=%d %u@%d
          postgres.settings.password_encryption    | scram-sha-256
          postgres.settings.auto_explain.log_level | notice
          postgres.settings.cron.max_running_jobs  | 5
          """)
  void anOrdinaryValueIsShown(String key, String value) {
    assertThat(SecretSettings.shown(key, value)).isEqualTo(value);
    assertThat(SecretSettings.shownKey(key)).isEqualTo(key);
  }

  @Test
  void theSecretsInACommandAreHiddenButNotItsPathsOrWords() {
    String command =
        "PGPASSWORD='two words!' /opt/tools2031/upload --api-key k3y-xy ftp://me:p4ss-1@store %p";
    SecretSettings.remember("postgres.settings.archive_command", command);

    assertThat(KnownSecrets.hide(command))
        .isEqualTo(
            "PGPASSWORD='(hidden)' /opt/tools2031/upload --api-key (hidden) ftp://me:(hidden)@store %p");
  }

  @Test
  void anSftpServersKeyIsHiddenButNotItsName(@TempDir Path secrets) throws IOException {
    Files.writeString(secrets.resolve("second-sftp-key"), "b3BlbnNzaC1r");
    Files.writeString(secrets.resolve("second-sftp-known-hosts"), "backup01 ssh-ed25519 AAAAC3Nz");
    KnownSecrets.addFiles(secrets);

    assertThat(KnownSecrets.hide("backup01 rejects b3BlbnNzaC1r"))
        .isEqualTo("backup01 rejects (hidden)");
  }

  @Test
  void aPasswordThatIsACommonWordDamagesNoMessage() {
    KnownSecrets.add("postgres");
    KnownSecrets.add("PostgreSQL 20310101 replication!");

    String message = "PostgreSQL: /var/lib/postgresql/20310101 needs replication";
    assertThat(KnownSecrets.hide(message)).isEqualTo(message);
  }
}
