package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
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
final class MajorUpgradeIT {
  private static final Logger LOG = LoggerFactory.getLogger(MajorUpgradeIT.class);

  @Test
  void anUpgradeSurvivesKillsAndLeavesTheClusterOnOneVersion(TestCluster trial) throws Exception {
    trial.redundant();
    int older = major(trial, trial.primary());
    String next = Integer.toString(older + 1);
    assertThat(upgrade(trial, next).join().status()).isZero();
    Outcome back = new Operator(trial.cluster(), "arbiter").types("upgrade", "--back");
    assertThat(back.status()).as("nobody has written: %s", back).isZero();
    trial.redundant();
    assertThat(major(trial, trial.primary())).isEqualTo(older);

    try (Load load = trial.write()) {
      Member primary = trial.primary();
      CompletableFuture<Outcome> failed = upgrade(trial, next);
      trial.await("pg_upgrade runs", phase(primary, "pg_upgrade"));
      trial.awaitFirstProblem(ProblemCode.UPGRADE_IN_PROGRESS);
      Status before = trial.cluster().status();
      primary.kill();
      trial.await("the standby serves", now -> now.servedAfter(before));
      trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, primary);
      LOG.info("{}", failed.join());
      assertThat(failed.join().status()).isEqualTo(1);
      primary.start();
      trial.redundant();
      assertThat(major(trial, trial.primary())).isEqualTo(older);
      trial.goesOn(load);

      Member standby = trial.standby();
      CompletableFuture<Outcome> upgraded = upgrade(trial, next);
      trial.await("pg_upgrade runs", phase(trial.primary(), "pg_upgrade"));
      standby.kill();
      trial.await("the new version serves", now -> now.served() && isOf(older + 1, now));
      trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, standby);
      standby.start();
      LOG.info("{}", upgraded.join());
      assertThat(upgraded.join().status()).as("%s", upgraded.join()).isZero();
      trial.redundant();
      assertThat(major(trial, standby)).isEqualTo(older + 1);
      assertThat(Files.exists(former(trial, standby))).as("the way back").isTrue();
      trial.awaitFirstProblem(ProblemCode.UPGRADE_NOT_FINISHED, standby);

      Outcome declined = new Operator(trial.cluster(), "arbiter").types("upgrade", "--back");
      assertThat(declined.toString()).contains("clients may have written", "--accept-data-loss");

      loseOldData(trial, standby);

      Operator operator = new Operator(trial.cluster(), "arbiter");
      assertThat(operator.types("doctor").out()).contains("otherwise run regent upgrade --finish");
      operator.runs(List.of("regent upgrade --finish"));
      trial.await("the room is free", now -> !Files.exists(former(trial, standby)));
      trial.await(
          "all are healthy",
          now -> Set.copyOf(now.firstProblems().values()).equals(Set.of("none")));
      trial.nothingLost(load);
    }
  }

  /** Without the old data, the status says so, and the node rejects even a raw HTTP request. */
  private static void loseOldData(TestCluster trial, Member standby) throws Exception {
    Files.delete(former(trial, standby).resolve("global/pg_control"));
    trial.awaitFirstProblem(ProblemCode.UPGRADE_ROLLBACK_IMPOSSIBLE, standby);
    Path token = trial.cluster().folder().resolve("arbiter/witness/operator.token");
    String address = trial.cluster().member("arbiter").managementAddress();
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

  private static CompletableFuture<Outcome> upgrade(TestCluster trial, String to) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return new Operator(trial.cluster(), "arbiter").types("upgrade", "--to", to);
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

  private static int major(TestCluster trial, Member member) {
    return trial.cluster().status().row(member.name()).orElseThrow().majorVersion();
  }

  private static Path former(TestCluster trial, Member member) {
    return trial.cluster().folder().resolve(member.name()).resolve("data.former");
  }
}
