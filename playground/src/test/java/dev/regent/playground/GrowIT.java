package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.machine.Pause;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Members are added and removed under load, and no other member is restarted. */
@OnPlayground(shared = true)
@Order(2) // Other tests cannot reuse the cluster that it leaves.
@Area("administration")
final class GrowIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Logger LOG = LoggerFactory.getLogger(GrowIT.class);

  @Test
  void addingAMemberFailingOverAndRemovingAnotherLosesNoCommit(TestCluster trial) throws Exception {
    trial.redundant();
    Member third = trial.grow("pg-3");
    Status grown;
    try (Load load = trial.write()) {
      grown = adds(trial, third);
      trial.nothingLost(load);
    }
    Member old = trial.primary();
    try (Load load = trial.write()) {
      old.kill();
      trial.await(
          "the remaining two are primary and standby in sync",
          now -> now.epoch() > grown.epoch() && now.served() && now.inSync().size() == 1);
      trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
      trial.goesOn(load);
      old.start();
      assertThat(trial.redundant().inSync()).hasSize(2);
      removes(trial, old);
      comesBack(trial, old);
      trial.nothingLost(load);
    }
  }

  /** The new member waits until it is added, and its status says so. */
  private static Status adds(TestCluster trial, Member third) throws Exception {
    third.start();
    trial.await(
        "it waits to be added",
        now -> now.row("pg-3").filter(row -> row.phase().contains("regent add pg-3")).isPresent());
    assertThat(doctorReport(third)).as("it has no version yet").contains("\"postgres\":\"\"");
    orders(trial, third);
    Status grown = trial.redundant();
    assertThat(doctorReport(third)).containsPattern("\"postgres\":\"\\d");
    assertThat(grown.inSync()).hasSize(2).contains("pg-3");
    Outcome status = types(trial, "status", "--json");
    assertThat(status.json().path("clusterState").path("members").asText())
        .isEqualTo("as recorded");
    assertThat(status.json().path("clusterState").path("witnesses").toString()).contains("pg-3");
    return grown;
  }

  private static String doctorReport(Member member) throws Exception {
    URI route = URI.create("http://%s/regent/doctor".formatted(member.managementAddress()));
    try (HttpClient client = HttpClient.newHttpClient()) {
      return client
          .send(HttpRequest.newBuilder(route).build(), BodyHandlers.ofString())
          .body()
          .replace(" ", "");
    }
  }

  private static void orders(TestCluster trial, Member member) throws Exception {
    List<String> words = new ArrayList<>(List.of("add", member.name(), "--wait", "--timeout=80"));
    words.addAll(Members.addressOptions(member));
    Outcome added = types(trial, words.toArray(String[]::new));
    assertThat(added.status()).as("%s", added).isZero();
    assertThat(added.out()).contains(member.name() + " is a member", member.name() + " is in sync");
  }

  /** It still has its record and its data, and both name it as a member. */
  private static void comesBack(TestCluster trial, Member old) throws Exception {
    old.start();
    Operator beside = new Operator(trial.cluster(), old.name());
    String wanted = "regent add " + old.name();
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!beside.types("status", "--json").out().contains(wanted)) {
      assertThat(System.nanoTime() < end).as("%s waits to be added", old.name()).isTrue();
      Pause.of(Duration.ofMillis(200));
    }
    assertThat(old.runs()).isTrue();
    orders(trial, old);
    assertThat(trial.redundant().inSync()).hasSize(2).contains(old.name());
  }

  private static void removes(TestCluster trial, Member old) throws Exception {
    trial.cluster().forget(old);
    Outcome removed = types(trial, "remove", old.name());
    assertThat(removed.status()).as("%s", removed).isZero();
    assertThat(types(trial, "status", "--json").out()).doesNotContain(old.name());
    Status shrunk = trial.redundant();
    assertThat(shrunk.inSync()).hasSize(1).doesNotContain(old.name());
    trial.await("the removed node exits", now -> !old.runs());
    Outcome again = types(trial, "remove", old.name());
    assertThat(again.status()).as("%s", again).isOne();
    assertThat(again.err()).contains("is not a member");
    Outcome needed = types(trial, "remove", shrunk.inSync().iterator().next());
    assertThat(needed.status()).isOne();
    assertThat(needed.err()).contains("too few");
  }

  private static Outcome types(TestCluster trial, String... words) throws Exception {
    Outcome outcome = new Operator(trial.cluster(), "arbiter").types(words);
    LOG.info("{}", outcome);
    return outcome;
  }
}
