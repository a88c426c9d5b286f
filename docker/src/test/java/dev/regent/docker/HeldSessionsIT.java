package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** A session in psql while the primary has no lease (S10). */
@OnContainers
@Area("failover")
final class HeldSessionsIT {
  /**
   * On a busy machine, the node needs more time to arm the hold, and the test to end a pause.
   * Strict mode keeps the standby in sync, because a lone primary would renew its own lease (S11).
   */
  private static final String SETTINGS =
      "regent.timing {lease = 3s, hold = 2min}\nregent.replication.strict = true\n";

  private static final String ENDLESS_STATEMENT =
      "do $$ begin loop raise notice 'tick'; perform pg_sleep(0.05); end loop; end $$";

  @Test
  void statementSurvivesAPauseOfTheOtherMembersButGetsNothingAfterAFailover(
      ContainerCluster cluster) {
    cluster.redundant(REMOTE_APPLY);
    ConfigurationFile.add(SETTINGS);
    cluster.exec(Member.ARBITER, "regent", "reload");
    Member old = cluster.primary();
    cluster.awaitReconnection(old.partner(), 7000);
    Path output = Output.file("logs", "held-session.log");
    Process psql = startStatement(cluster, old, output);
    awaitMoreTicks(output);

    Instant paused = Instant.now();
    cluster.freeze(Member.ARBITER);
    cluster.freeze(old.partner());
    cluster.awaitLogLine(old, paused, "established sessions are held");
    cluster.thaw(old.partner());
    cluster.thaw(Member.ARBITER);
    cluster.awaitLogLine(old, paused, "the held sessions continue");
    assertThat(cluster.awaitRedundant().primary()).contains(old.service());
    awaitMoreTicks(output);

    Instant isolated = cluster.network().isolate(old);
    cluster.awaitLogLine(old.partner(), isolated, "now primary");
    cluster.awaitLogLine(old, isolated, "established sessions are held");
    long ticksAtFailover = ticks(output);
    assertThat(psql.isAlive()).isTrue();
    cluster.network().heal(old);
    cluster.awaitLogLine(old, isolated, "the held sessions are reset");
    new Await().until("psql exits", TestCluster.TIMEOUT, () -> !psql.isAlive());
    cluster.awaitRedundant();
    cluster.reload(REMOTE_APPLY);
    cluster.awaitReconnection(old, 3000);

    assertThat(ticks(output)).isEqualTo(ticksAtFailover);
  }

  private static Process startStatement(ContainerCluster cluster, Member primary, Path output) {
    String password = cluster.exec(primary, "cat", "/run/regent/secrets/app").output().strip();
    String address =
        "host=%s user=app dbname=app password=%s".formatted(primary.address(), password);
    return cluster.start(primary, output, "psql", address, "-Xqc", ENDLESS_STATEMENT);
  }

  private static void awaitMoreTicks(Path output) {
    long before = ticks(output);
    new Await().until("the statement runs", TestCluster.TIMEOUT, () -> ticks(output) > before);
  }

  private static long ticks(Path output) {
    try {
      return Files.readAllLines(output).stream().filter(line -> line.endsWith("tick")).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
