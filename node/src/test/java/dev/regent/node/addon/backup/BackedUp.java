package dev.regent.node.addon.backup;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigResolveOptions;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.BackupSettingsBuilder;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.RepositoryWriter;
import dev.regent.node.addon.backup.restore.Dump;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.settings.SettingsReader;
import dev.regent.testing.Await;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
    this(name, folder, lines, 0);
  }

  /** Creates a member of this major version, or of the default version if that is 0. */
  public BackedUp(String name, Path folder, String lines, int major) throws Exception {
    assumeTrue(
        ArchiveCommand.missingProgram("pgbackrest").isEmpty(),
        "SKIPPED: pgbackrest is not installed");
    Config draft = configuration(name, folder, 5432, lines);
    Map<String, String> own =
        SettingsReader.read(BackupSection.withArchiving(draft)).postgres().own();
    member =
        major == 0
            ? TestMember.member(name, folder, own)
            : TestMember.ofVersion(major, name, folder, own);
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
              backup.pgbackrest = "%5$s"
              members = [
                {name = %1$s, role = data, host = 127.0.0.1, postgres-port = %2$d}
                {name = other, role = data, host = 127.0.0.2}
                {name = arbiter, role = arbiter, host = 127.0.0.3}
              ]
              postgres { data-directory = "%3$s/data", secrets = "%3$s/secrets" }
              %4$s
            }
            """
                .formatted(name, port, home, lines, System.getProperty("pgbackrest", "pgbackrest")))
        .withFallback(
            ConfigFactory.parseFile(Path.of("src/main/resources/reference.conf").toFile()))
        .resolve(ConfigResolveOptions.noSystem());
  }

  /** Returns the lines for a repository in the folder, followed by further settings. */
  public static String repositoryAnd(Path folder, String lines) {
    return "backup.repository = \"%s\"\n%s".formatted(folder.resolve("repository"), lines);
  }

  /** Opens a repository whose commands are canceled after five seconds without progress. */
  public static Repository impatient(Repository repository) throws Exception {
    BackupSettings.Schedule everySecond =
        new BackupSettings.Schedule(
            LocalTime.MIDNIGHT,
            Optional.of(Duration.ofSeconds(1)),
            Duration.ofDays(7),
            Optional.empty());
    return Repository.of(
        BackupSettingsBuilder.from(repository.settings()).schedule(everySecond).build());
  }

  /** Creates the database and the stanza. */
  public BackedUp asFirstPrimary() throws Exception {
    member.asFirstPrimary();
    new Await(Duration.ofMillis(100)).until(Duration.ofMinutes(1), this::createStanza);
    return this;
  }

  /** Returns false while {@code archive_command} holds the lock of a remote repository. */
  private boolean createStanza() throws Exception {
    try {
      repository.pgBackRest().run(List.of("stanza-create"));
      return true;
    } catch (BackupException e) {
      if (Kind.LOCKED.matches(e)) {
        return false;
      }
      throw e;
    }
  }

  public Backup backUp() throws Exception {
    Backup backup = LiveCluster.onPrimary(repository).backUp("full", line -> {});
    RepositoryWriter.onPrimary(repository).expire(line -> {});
    return backup;
  }

  public void archiveNow() throws Exception {
    LiveCluster.onPrimary(repository).archiveNow();
  }

  /** Runs SQL as a superuser in the database {@code app}, and returns a time after its commit. */
  public Instant commit(String sql) throws Exception {
    return commit("app", sql);
  }

  /** Runs SQL as a superuser, and returns a time after its commit. */
  public Instant commit(String database, String sql) throws Exception {
    try (Session session = member.sessions().open(database, Duration.ofHours(1))) {
      session.run("set search_path = public");
      session.run(sql);
    }
    return Instant.now().truncatedTo(ChronoUnit.MICROS);
  }

  /** Returns the ID of one of PostgreSQL's background processes. */
  public long processOf(String type) throws Exception {
    return Long.parseLong(
        member.superuserText(
            "select pid from pg_stat_activity where backend_type = '%s'".formatted(type)));
  }

  /** Waits until a session waits for the checkpointer, which the test has suspended. */
  public void awaitCheckpointRequest() throws Exception {
    String waiting = "select count(*) from pg_stat_activity where wait_event = 'CheckpointStart'";
    new Await(Duration.ofMillis(20))
        .until(Duration.ofMinutes(2), () -> member.superuserText(waiting).equals("1"));
  }

  /** Restores a database as of this time, and returns the lines of its dump. */
  public List<String> dump(Instant time, String database, String... tables) throws Exception {
    ByteArrayOutputStream dump = new ByteArrayOutputStream();
    new Dump(database, List.of(tables))
        .write(repository, repository.catalog().plan(time), dump, line -> {});
    return dump.toString(StandardCharsets.UTF_8).lines().toList();
  }

  /** Restores a database as of this time, and returns the rows that consist of one number. */
  public List<String> numbers(Instant time, String database) throws Exception {
    return dump(time, database).stream().filter(line -> line.matches("\\d+")).toList();
  }

  @Override
  public void close() {
    member.close();
    // With archive-async, pgBackRest starts a daemon that outlives the server, and that would
    // create its spool directory again while the test's folder is being deleted.
    new Await().until("pgBackRest's daemon has exited", Duration.ofMinutes(1), this::hasNoDaemon);
  }

  private boolean hasNoDaemon() {
    String configuration = "--config=" + repository.settings().configurationFile();
    return ProcessHandle.allProcesses()
        .flatMap(process -> process.info().commandLine().stream())
        .noneMatch(command -> command.contains(configuration) && command.contains(":async"));
  }
}
