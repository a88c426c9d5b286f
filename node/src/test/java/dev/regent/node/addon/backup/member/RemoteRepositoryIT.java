package dev.regent.node.addon.backup.member;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.network.tls.TestCertificates;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.ByteArrayOutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up to an arbiter on the loopback interface. */
@NeedsPostgres
@Area("backup")
class RemoteRepositoryIT {

  @TempDir Path folder;

  @Test
  void theArbiterStoresAnEncryptedRepositoryAndItsOutageIsExplained() throws Exception {
    TestCertificates certificates = new TestCertificates(folder.resolve("certificates"));
    certificates.issue(new MemberId("arbiter"), "127.0.0.3", Instant.now());
    String lines =
        """
        backup { repository = "arbiter:%s/repo'%%p$(id)#x", port = %d }
        tls.folder = "%1$s/certificates/"${regent.member}
        management.host = 127.0.0.3
        """
            .formatted(folder, FreePorts.choose());
    Path secrets = Files.createDirectories(folder.resolve("one/secrets"));
    Files.writeString(secrets.resolve("backup-passphrase"), "a passphrase\n");
    BackupSettings arbiter =
        BackupSection.read(
            BackedUp.configuration("third", folder, 5432, lines + "member = arbiter"));
    BackupProblems problems = new BackupProblems();
    try (BackedUp one = new BackedUp("one", folder, lines)) {
      try (PgBackRestServer server = new PgBackRestServer(problems)) {
        server.update(arbiter, List.of("one"));
        assertThat(problems.all()).isEmpty();
        Stores.awaitPort("127.0.0.3", server.port());
        backUpAndRestore(one);
        assertThat(folder.resolve("repo'%p$(id)#x/backup/regent/backup.info"))
            .content(ISO_8859_1)
            .startsWith("Salted__");
      }

      assertThatThrownBy(one.repository::catalog)
          .hasMessageContainingAll("repository arbiter:", "cannot be read", "unable to connect");
    }
  }

  @Test
  void aReloadRejectsABucketNameThatThisPgBackRestCannotUse() throws Exception {
    String dotted = "backup.repository = \"s3://backups.example.org/pg\"";
    BackupSettings settings =
        BackupSection.read(BackedUp.configuration("one", folder, 5432, dotted));

    assertThatThrownBy(() -> BackupExtension.requireUsableBucketName(settings))
        .hasMessageContaining("install pgBackRest 2.58 or later");
  }

  private static void backUpAndRestore(BackedUp one) throws Exception {
    one.asFirstPrimary().backUp();
    Instant time = one.commit("create table sale as select generate_series(1, 1000) as id");
    one.commit("drop table sale");
    one.archiveNow();
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump("app", List.of("sale"))
        .write(one.repository, one.repository.catalog().plan(time), dump, line -> {});
    assertThat(dump.toString(UTF_8).lines().filter(line -> line.matches("\\d+"))).hasSize(1000);
  }
}
