package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.cluster.RunningWriter;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** S15: the next major version under load, with members that die on the way. */
@OnPlayground(older = true)
@Area("upgrade")
final class ProcessUpgradeIT {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessUpgradeIT.class);

  @Test
  void anUpgradeSurvivesKillsAndLeavesTheClusterOnOneVersion(ProcessCluster cluster)
      throws Exception {
    cluster.awaitRedundant();
    int older = major(cluster, cluster.primary());
    String next = Integer.toString(older + 1);
    assertThat(upgrade(cluster, next).join().status()).isZero();
    Outcome back = new Operator(cluster.processes(), "arbiter").exec("upgrade", "--back");
    assertThat(back.status()).as("nobody has written: %s", back).isZero();
    cluster.awaitRedundant();
    assertThat(major(cluster, cluster.primary())).isEqualTo(older);

    try (RunningWriter writer = cluster.write()) {
      Member primary = cluster.primary();
      CompletableFuture<Outcome> failed = upgrade(cluster, next);
      cluster.await("pg_upgrade runs", phase(primary, "pg_upgrade"));
      cluster.awaitFirstProblem(ProblemCode.UPGRADE_IN_PROGRESS);
      Status before = cluster.status();
      primary.kill();
      cluster.await("the standby serves", now -> now.servedAfter(before));
      cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, primary);
      LOG.info("{}", failed.join());
      assertThat(failed.join().status()).isEqualTo(1);
      primary.start();
      cluster.awaitRedundant();
      assertThat(major(cluster, cluster.primary())).isEqualTo(older);
      writer.awaitWrites();

      Member standby = cluster.standby();
      CompletableFuture<Outcome> upgraded = upgrade(cluster, next);
      cluster.await("pg_upgrade runs", phase(cluster.primary(), "pg_upgrade"));
      standby.kill();
      cluster.await("the new version serves", now -> now.served() && isOf(older + 1, now));
      cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
      standby.start();
      LOG.info("{}", upgraded.join());
      assertThat(upgraded.join().status()).as("%s", upgraded.join()).isZero();
      cluster.awaitRedundant();
      assertThat(major(cluster, standby)).isEqualTo(older + 1);
      assertThat(Files.exists(former(cluster, standby))).as("the way back").isTrue();
      cluster.awaitFirstProblem(ProblemCode.UPGRADE_NOT_FINISHED, standby);

      Outcome declined = new Operator(cluster.processes(), "arbiter").exec("upgrade", "--back");
      assertThat(declined.toString()).contains("clients may have written", "--accept-data-loss");

      loseOldData(cluster, standby);

      Operator operator = new Operator(cluster.processes(), "arbiter");
      assertThat(operator.exec("doctor").out()).contains("otherwise run regent upgrade --finish");
      operator.runs(List.of("regent upgrade --finish"));
      cluster.await("the room is free", now -> !Files.exists(former(cluster, standby)));
      cluster.await(
          "all are healthy",
          now -> Set.copyOf(now.firstProblems().values()).equals(Set.of("none")));
      writer.finish().assertNothingLost();
    }
  }

  /** Without the old data, the status says so, and the node rejects even a raw HTTP request. */
  private static void loseOldData(ProcessCluster cluster, Member standby) throws Exception {
    Files.delete(former(cluster, standby).resolve("global/pg_control"));
    cluster.awaitFirstProblem(ProblemCode.UPGRADE_ROLLBACK_IMPOSSIBLE, standby);
    Path token = cluster.processes().folder().resolve("arbiter/witness/operator.token");
    String address = cluster.member("arbiter").managementAddress();
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://%s/regent/orders".formatted(address)))
            .header("Authorization", "Bearer " + Files.readString(token).strip())
            .POST(BodyPublishers.ofString("{\"order\": \"undo-upgrade\", \"force\": true}"))
            .build();
    try (HttpClient client = HttpClient.newHttpClient()) {
      assertThat(client.send(request, BodyHandlers.ofString()).body())
          .contains("nothing was changed", "does not contain the data from before");
    }
  }

  private static CompletableFuture<Outcome> upgrade(ProcessCluster cluster, String to) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Operator(cluster.processes(), "arbiter").exec("upgrade", "--to", to);
          } catch (IOException | InterruptedException e) {
            throw new CompletionException(e);
          }
        },
        task -> Thread.ofVirtual().start(task));
  }

  private static Predicate<Status> phase(Member member, String words) {
    return now -> now.row(member.name()).filter(row -> row.phase().contains(words)).isPresent();
  }

  private static boolean isOf(int major, Status status) {
    return status
        .primary()
        .flatMap(status::row)
        .filter(row -> row.majorVersion() == major)
        .isPresent();
  }

  private static int major(ProcessCluster cluster, Member member) {
    return cluster.status().row(member.name()).orElseThrow().majorVersion();
  }

  private static Path former(ProcessCluster cluster, Member member) {
    return cluster.processes().folder().resolve(member.name()).resolve("data.former");
  }
}
