package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Status;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A non-member that reaches the members' ports can neither run a command nor affect a failover. */
@OnContainers
@Area("networks")
final class UntrustedClientsIT {
  private static final Duration FOR = Duration.ofSeconds(Integer.getInteger("regent.noise", 60));

  /** The kernel accepts connections to these ports slowly, so more would only wait. */
  private static final int MANY = 100;

  private static final int MEBI = 1 << 20;

  @Test
  void garbageOnEveryPortCausesNoRestartOrFailover(ContainerCluster cluster) {
    Status before = cluster.redundant(CommitLevel.REMOTE_APPLY).status();
    List<Member> members = List.of(Member.PG_MASTER, Member.PG_SLAVE, Member.ARBITER);
    List<Double> started = metrics(cluster, members, "process_start_time_seconds");
    List<Double> memory = metrics(cluster, members, "process_resident_memory_bytes");
    RunningWriter run = cluster.write();

    // The members share this machine's processors. Noise at all of them at once would starve each
    // member of CPU time, which cannot happen on separate machines.
    for (Member member : members) {
      CompletableFuture.allOf(atEachPort(member).toArray(CompletableFuture[]::new)).join();
    }
    run.awaitWrites();

    assertThat(metrics(cluster, members, "process_start_time_seconds")).isEqualTo(started);
    List<Double> then = metrics(cluster, members, "process_resident_memory_bytes");
    for (int i = 0; i < members.size(); i++) {
      assertThat(then.get(i)).isLessThan(memory.get(i) + 200 * MEBI);
    }
    assertThat(cluster.awaitRedundant().epoch()).isEqualTo(before.epoch());
    run.finish().assertNothingLost();
  }

  private static Stream<CompletableFuture<Void>> atEachPort(Member member) {
    Stream<CompletableFuture<Void>> idleToo =
        Stream.concat(
            Stream.of(trouble(member, Stranger.MANAGEMENT, 300)),
            Stranger.OF_MEMBERS.stream().map(port -> trouble(member, port, MANY)));
    // A client that keeps connections to PostgreSQL open takes them from other clients: see
    // docs/reference/security.md.
    return member.hasData()
        ? Stream.concat(idleToo, Stream.of(trouble(member, Stranger.POSTGRES, 0)))
        : idleToo;
  }

  private static CompletableFuture<Void> trouble(Member member, int port, int idle) {
    return CompletableFuture.runAsync(
        () -> {
          try {
            new Stranger(member).trouble(port, idle, FOR);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        },
        Thread::startVirtualThread);
  }

  /** Returns a metric of each node's process. */
  private static List<Double> metrics(ContainerCluster cluster, List<Member> members, String name) {
    String script = "curl -fs http://127.0.0.1:7626/metrics | sed -n 's/^%s //p'".formatted(name);
    return members.stream()
        .map(each -> Double.valueOf(cluster.exec(each, "sh", "-c", script).output().strip()))
        .toList();
  }

  @Test
  void aCommandWithTheTokenOverPlainHttpIsRejected(ContainerCluster cluster) throws Exception {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member primary = cluster.primary();
    String token =
        cluster.exec(primary, "cat", "/var/lib/regent/witness/operator.token").output().strip();

    assertThat(new Stranger(primary).order(token, "{\"order\": \"pause\"}"))
        .as("from another machine")
        .isEqualTo(403);
    assertThat(cluster.status().paused()).isFalse();
    cluster.exec(primary, "regent", "pause");
    cluster.exec(primary, "regent", "resume");
    assertThat(cluster.exec(Member.ARBITER, "regent", "history").output())
        .contains("command: pause (operator's token, from 127.0.0.1)");
  }

  /** A second cluster of the same name, on the same network, at an address of this one. */
  @Test
  void aNodeWithAMembersNameButAnotherCertificateAuthorityCannotVote(ContainerCluster cluster) {
    cluster.redundant(CommitLevel.REMOTE_APPLY);
    Member primary = cluster.primary();
    RunningWriter run = cluster.write();
    Instant begin = Instant.now();

    // A member that is stopped announces it, and no member connects to it any more.
    cluster.kill(Member.ARBITER);
    try (var namesake = cluster.oneOff().namesakeOf(Member.ARBITER)) {
      cluster.awaitLogLine(primary, begin, "rejected a connection with the certificate of arbiter");
      run.awaitWrites();
      cluster.kill(primary);
      cluster.never(
          "it votes for the standby",
          Duration.ofSeconds(5),
          now -> now.serves(primary.partner().service()));
      assertThat(namesake.runs()).isTrue();
    }
    cluster.start(Member.ARBITER);
    cluster.await("the standby takes over", now -> now.serves(primary.partner().service()));
    cluster.start(primary);

    cluster.awaitRedundant();
    run.finish().assertNothingLost();
  }
}
