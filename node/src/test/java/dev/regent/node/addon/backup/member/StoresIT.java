package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up to each kind of store, and explains wrong keys and passphrases. */
@NeedsPostgres
@Area("repositories")
class StoresIT {
  private static final String WRONG = "V3JvbmdTZWNyZXQxMjM0";

  @TempDir Path folder;

  @Test
  void s3IsTheFirstRepositoryAndSftpTheSecond() throws Exception {
    try (Stores stores = new Stores(folder);
        BackedUp one = start(stores, stores.s3(""), stores.sftp("second-"))) {
      restoreFromBoth(one);
      assertThat(folder.resolve("sftp/backup/regent/backup.info"))
          .content(StandardCharsets.ISO_8859_1)
          .startsWith("Salted__");

      Path other = stores.newKey("other-key");
      rejectSecond(one, stores.secret("second-backup-passphrase"), WRONG);
      rejectSecond(one, stores.secret("second-sftp-key"), Files.readString(other));
      Path hosts = stores.secret("second-sftp-known-hosts");
      rejectSecond(
          one,
          hosts,
          Files.readString(hosts).split(" ", 2)[0]
              + " "
              + Files.readString(Path.of(other + ".pub")));

      Files.writeString(stores.secret("s3-secret"), WRONG);
      assertThatThrownBy(() -> Repository.of(one.repository.settings()).catalog())
          .hasMessageContainingAll(
              "s3://backups/cluster cannot be read", "403", "--repository second")
          .hasMessageNotContaining(WRONG);
      assertThat(new Relayed(one).read().findings()).isEmpty();
    }
  }

  @Test
  void azureIsTheFirstRepositoryAndS3TheSecond() throws Exception {
    try (Stores stores = new Stores(folder);
        BackedUp one = start(stores, stores.azure(""), stores.s3("second-"))) {
      restoreFromBoth(one);
      rejectSecond(one, stores.secret("second-s3-secret"), WRONG);

      Files.writeString(stores.secret("azure-key"), WRONG);
      var unused = Repository.ofNode(one.repository.settings());
      assertThat(new Watched(one).findings())
          .singleElement()
          .asString()
          .contains("azure://shop/backups/cluster cannot be read", "the file azure-key")
          .doesNotContain(WRONG);
    }
  }

  private BackedUp start(Stores stores, String first, String second) throws Exception {
    Files.writeString(stores.secret("second-backup-passphrase"), "a passphrase\n");
    return new BackedUp(
        "one", folder, "backup { %s }\nbackup.second { %s }".formatted(first, second));
  }

  private static void restoreFromBoth(BackedUp one) throws Exception {
    one.asFirstPrimary().backUp();
    Relayed second = new Relayed(one);
    second.backUp();
    Instant time = one.commit("create table sale as select generate_series(1, 1000) as id");
    one.commit("drop table sale");
    one.archiveNow();
    second.catchUp();

    assertThat(one.numbers(time, "app")).hasSize(1000);
    assertThat(second.rows(time)).hasSize(1000);
  }

  /**
   * With this content, the problem names the second repository and the file, and the first works.
   */
  private static void rejectSecond(BackedUp one, Path file, String content) throws Exception {
    String right = Files.readString(file);
    Files.writeString(file, content);
    Finding finding = new Relayed(one).read().findings().getFirst();
    assertThat(finding.code()).isEqualTo(ProblemCode.SECOND_REPOSITORY_UNAVAILABLE);
    assertThat(finding.problem())
        .contains(
            one.repository.settings().second().orElseThrow().repository().orElseThrow().toString())
        .doesNotContain(content);
    assertThat(finding.remedy()).as(finding.problem()).contains(file.toFile().getName());
    one.archiveNow();
    Files.writeString(file, right);
  }
}
