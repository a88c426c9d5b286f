package dev.regent.node.addon.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import dev.regent.node.addon.backup.repository.Backup;
import dev.regent.node.addon.backup.repository.BackupException;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.process.Polling;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.SettingsReader;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;

/** A member with a real PostgreSQL that archives to a repository, but without a node. */
public final class BackedUp implements AutoCloseable {
  public final TestMember member;
  public final Repository repository;

  /** Creates a member whose repository is a directory in the folder. */
  public BackedUp(String name, Path folder) throws Exception {
    this(name, folder, "backup.repository = \"%s\"".formatted(folder.resolve("repository")));
  }

  /** Creates a member with these lines in its block {@code regent}. */
  public BackedUp(String name, Path folder, String lines) throws Exception {
    assumeTrue(
        ArchiveCommand.missingProgram("pgbackrest").isEmpty(),
        "SKIPPED: pgbackrest is not installed");
    Config draft = configuration(name, folder, 5432, lines);
    Map<String, String> own =
        SettingsReader.read(BackupSection.withArchiving(draft)).postgres().own();
    member = TestMember.member(name, folder, own);
    String binaries = "\npostgres.binaries = \"%s\"".formatted(member.settings.binaries());
    repository =
        Repository.ofNode(
            BackupSection.read(
                configuration(name, folder, member.settings.port(), lines + binaries)));
  }

  /** Returns a configuration with the data member and an arbiter. */
  public static Config configuration(String name, Path folder, int port, String lines) {
    Path home = folder.resolve(name);
    return ConfigFactory.parseString(
            """
            regent {
              member = %1$s
              members = [
                {name = %1$s, role = data, host = 127.0.0.1, postgres-port = %2$d}
                {name = other, role = data, host = 127.0.0.2}
                {name = arbiter, role = arbiter, host = 127.0.0.3}
              ]
              postgres { data-directory = "%3$s/data", secrets = "%3$s/secrets" }
              %4$s
            }
            """
                .formatted(name, port, home, lines))
        .withFallback(
            ConfigFactory.parseFile(Path.of("src/main/resources/reference.conf").toFile()))
        .resolve(ConfigResolveOptions.noSystem());
  }

  /** Creates the database and the stanza. */
  public BackedUp asFirstPrimary() throws Exception {
    member.asFirstPrimary();
    assertThat(Polling.until(Duration.ofMinutes(1), Duration.ofMillis(100), this::createStanza))
        .isTrue();
    return this;
  }

  /** Returns false while {@code archive_command} holds the lock of a remote repository. */
  private boolean createStanza() throws Exception {
    try {
      repository.pgBackRest().run(List.of("stanza-create"));
      return true;
    } catch (BackupException e) {
      if (PgBackRest.isLocked(e)) {
        return false;
      }
      throw e;
    }
  }

  public Backup backUp() throws Exception {
    return LiveCluster.onPrimary(repository).backUp("full", true, line -> {});
  }

  public void archiveNow() throws Exception {
    LiveCluster.onPrimary(repository).archiveNow();
  }

  /** Runs SQL as a superuser in the database {@code app}, and returns a time after its commit. */
  public Instant commit(String sql) throws Exception {
    try (Session session = member.sessions().open("app", Duration.ofHours(1))) {
      session.run("set search_path = public");
      session.run(sql);
    }
    return Instant.now().truncatedTo(ChronoUnit.MICROS);
  }

  @Override
  public void close() {
    member.close();
  }
}
