package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.FreePorts;
import dev.regent.testing.Area;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enables backups on a running cluster, and uses the commands before and after a failover. */
@OnPlayground(started = false, fresh = true)
@Area("backup")
final class ScheduledBackupIT {
  private static final Logger LOG = LoggerFactory.getLogger(ScheduledBackupIT.class);

  @BeforeAll
  static void requirePgBackRest() {
    assumeTrue(
        Stream.of(System.getenv("PATH").split(":", -1))
            .anyMatch(folder -> Files.isExecutable(Path.of(folder, "pgbackrest"))),
        "SKIPPED: pgbackrest is not installed");
  }

  @Test
  void oneSettingLeadsToOneVerifiedBackupFromTheStandby(ProcessCluster cluster) throws Exception {

    Cluster processes = cluster.processes();
    ClassArchive.start(processes, cluster::awaitRedundant);
    Path repository = processes.folder().resolve("repository");
    processes.plan().account().makeFolder(repository);
    configure(processes, "regent.backup { repository = \"%s\", port = 0 }".formatted(repository));
    // While the standby restarts, the schedule would rightly choose the primary.
    configure(processes, "regent.backup.interval = off");
    succeed(processes, cluster.primary(), "reload");
    succeed(processes, cluster.primary(), "restart", "--pending");
    cluster.awaitRedundant();
    configure(processes, "regent.backup.interval = 1d");
    succeed(processes, cluster.primary(), "reload");

    cluster.await(
        "a restore test has passed", now -> logged(processes, "the restore test passed") > 0);
    Member standby = cluster.standby();
    assertThat(logged(processes, "is complete (")).as("backups in the cluster").isEqualTo(1);
    assertThat(Files.readString(standby.log())).contains("is complete (", "restore test passed");
    JsonNode list = succeed(processes, standby, "backup", "list", "--json").json();
    assertThat(list.at("/backups/0/verification/failure").isNull()).isTrue();
    assertThat(list.path("ranges")).hasSize(1);

    sql(cluster.primary(), processes, "create table sale as select generate_series(1, 1000) as id");
    Instant time = Instant.now();
    sql(cluster.primary(), processes, "drop table sale");
    Outcome dump =
        succeed(processes, standby, "restore", "--time=" + time, "--table=sale", "--database=app");
    assertThat(dump.out().lines().filter(line -> line.matches("\\d+"))).hasSize(1000);

    Status before = processes.status();
    cluster.primary().kill();
    cluster.await("the standby serves", now -> now.servedAfter(before));
    assertThat(succeed(processes, standby, "backup", "--type=diff").out()).contains("is complete");
    assertThat(succeed(processes, standby, "backup", "list").out())
        .contains("Restorable  from")
        .doesNotContain("Gap");
    assertThat(succeed(processes, standby, "status").out())
        .contains("restorable back to", "last verified")
        .doesNotContain("BACKUP_REPOSITORY", "BACKUP_FAILED", "BACKUP_NOT_RESTORABLE");
  }

  @Test
  void theCommandsWorkOnAStandbyIfTheRepositoryIsOnTheArbiter(ProcessCluster cluster)
      throws Exception {
    Cluster processes = cluster.processes();
    Path repository = processes.folder().resolve("repository");
    processes.plan().account().makeFolder(repository);
    configure(
        processes,
        "regent.backup { repository = \"arbiter:%s\", port = %d, verify-interval = off }"
            .formatted(repository, FreePorts.choose()));
    ClassArchive.start(processes, cluster::awaitRedundant);
    cluster.await("the schedule has taken a backup", now -> logged(processes, "is complete (") > 0);
    Member standby = cluster.standby();

    Outcome backup = succeed(processes, standby, "backup", "--type=diff");
    assertThat(backup.err()).contains("Backing up " + cluster.primary().name());
    assertThat(backup.out()).contains("is complete");
    assertThat(succeed(processes, standby, "status").out())
        .contains("Last backup:")
        .doesNotContain("BACKUP_", "ARCHIVING_");
    assertThat(logged(processes, "[ARCHIVING_FAILED]") + logged(processes, "[BACKUP_OVERDUE]"))
        .as("warnings during the first start")
        .isZero();

    sql(cluster.primary(), processes, "create table sale as select generate_series(1, 1000) as id");
    Instant time = Instant.now();
    sql(cluster.primary(), processes, "drop table sale");
    Outcome dump =
        succeed(processes, standby, "restore", "--time=" + time, "--table=sale", "--database=app");
    assertThat(dump.out().lines().filter(line -> line.matches("\\d+"))).hasSize(1000);
  }

  private static void configure(Cluster processes, String line) throws IOException {
    Files.writeString(processes.configuration(), line + "\n", StandardOpenOption.APPEND);
  }

  private static void sql(Member primary, Cluster processes, String statement) throws Exception {
    try (SqlSession client = SqlSession.of(primary, processes.passwordFile())) {
      client.run(statement);
    }
  }

  private static Outcome succeed(Cluster processes, Member member, String... words)
      throws Exception {
    Outcome outcome = new Operator(processes, member.name()).exec(words);
    LOG.info("regent {}: {}", String.join(" ", words), outcome);
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }

  private static long logged(Cluster processes, String words) {
    long count = 0;
    for (Member member : processes.dataMembers()) {
      try (Stream<String> lines = Files.lines(member.log())) {
        count += lines.filter(line -> line.contains(words)).count();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return count;
  }
}
