package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A test cluster with a backup repository, and the commands that restore it. */
final class ArchivedCluster {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivedCluster.class);

  final ProcessCluster cluster;
  final Cluster processes;

  ArchivedCluster(ProcessCluster cluster) {
    this.cluster = cluster;
    this.processes = cluster.processes();
  }

  /** Starts a prepared cluster, and takes its first backup. Skips the test without pgBackRest. */
  static ArchivedCluster start(ProcessCluster cluster) throws IOException, InterruptedException {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":"))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "pgbackrest"))),
        "SKIPPED: pgbackrest is not installed");
    assumeTrue(
        Files.isExecutable(cluster.processes().plan().postgres().folder().resolve("pg_resetwal")),
        "SKIPPED: this PostgreSQL has no pg_resetwal");
    ArchivedCluster archived = new ArchivedCluster(cluster);
    Path repository = archived.processes.folder().resolve("repository");
    archived.processes.plan().account().makeFolder(repository);
    archived.configure(
        """
        regent.backup {
          repository = "%s", port = 0, verify-interval = off, options.compress-type = lz4
        }"""
            .formatted(repository));
    ClassArchive.start(archived.processes, cluster::awaitRedundant);
    archived.awaitBackups(1);
    return archived;
  }

  void configure(String lines) {
    cluster.configure(lines);
  }

  /**
   * Waits until the schedule has taken this many full backups, and the newest one can be restored.
   */
  void awaitBackups(int count) {
    cluster.await("the repository has %d backups".formatted(count), now -> backups() >= count);
    Instant restorable = Instant.now().plusSeconds(1);
    cluster.await("the backup's last second has passed", now -> Instant.now().isAfter(restorable));
  }

  /** Counts the complete full backups in pgBackRest's list. */
  long backups() {
    Path folder = processes.folder().resolve("repository/backup");
    String[] stanzas = folder.toFile().list();
    Path info =
        folder
            .resolve(stanzas == null || stanzas.length == 0 ? "" : stanzas[0])
            .resolve("backup.info");
    try {
      return Files.exists(info)
          ? Files.readAllLines(info).stream()
              .filter(line -> line.matches("\\d{8}-\\d{6}F=.*"))
              .count()
          : 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.MICROS);
  }

  Outcome run(Member member, String... words) throws IOException, InterruptedException {
    Outcome outcome = new Operator(processes, member.name()).exec(words);
    LOG.info("regent {} on {}: {}", String.join(" ", words), member.name(), outcome);
    return outcome;
  }

  Outcome succeed(Member member, String... words) throws IOException, InterruptedException {
    Outcome outcome = run(member, words);
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }

  Outcome restore(Member member, Instant time) throws IOException, InterruptedException {
    return succeed(member, "restore", "--time", time.toString(), "--yes");
  }

  /** Runs SQL on the primary as the application's role. */
  void sql(String statements) throws SQLException {
    try (SqlSession client = SqlSession.of(cluster.primary(), processes.passwordFile())) {
      client.run(statements);
    }
  }

  /** Runs a query on the primary as the application's role. */
  String query(String query) throws SQLException {
    try (SqlSession client = SqlSession.of(cluster.primary(), processes.passwordFile())) {
      return client.text(query);
    }
  }

  Path file(Member member, String name) {
    return processes.folder().resolve(member.name()).resolve(name);
  }
}
