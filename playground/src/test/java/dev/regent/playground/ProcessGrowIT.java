package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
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
@Area("reconfiguration")
final class ProcessGrowIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final Logger LOG = LoggerFactory.getLogger(ProcessGrowIT.class);

  @Test
  void addingAMemberFailingOverAndRemovingAnotherLosesNoCommit(ProcessCluster cluster)
      throws Exception {
    cluster.awaitRedundant();
    Member third = cluster.grow("pg-3");
    Status grown;
    try (RunningWriter writer = cluster.write()) {
      grown = adds(cluster, third);
      writer.finish().assertNothingLost();
    }
    Member old = cluster.primary();
    try (RunningWriter writer = cluster.write()) {
      old.kill();
      cluster.await(
          "the remaining two are primary and standby in sync",
          now -> now.epoch() > grown.epoch() && now.served() && now.inSync().size() == 1);
      cluster.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, old);
      writer.awaitWrites();
      old.start();
      assertThat(cluster.awaitRedundant().inSync()).hasSize(2);
      removes(cluster, old);
      comesBack(cluster, old);
      writer.finish().assertNothingLost();
    }
  }

  /** The new member waits until it is added, and its status says so. */
  private static Status adds(ProcessCluster cluster, Member third) throws Exception {
    third.start();
    cluster.await(
        "it waits to be added",
        now -> now.row("pg-3").filter(row -> row.phase().contains("regent add pg-3")).isPresent());
    assertThat(doctorReport(third)).as("it has no version yet").contains("\"postgres\":\"\"");
    orders(cluster, third);
    Status grown = cluster.awaitRedundant();
    assertThat(doctorReport(third)).containsPattern("\"postgres\":\"\\d");
    assertThat(grown.inSync()).hasSize(2).contains("pg-3");
    Outcome status = exec(cluster, "status", "--json");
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

  private static void orders(ProcessCluster cluster, Member member) throws Exception {
    List<String> words = new ArrayList<>(List.of("add", member.name(), "--wait", "--timeout=80"));
    words.addAll(Members.addressOptions(member));
    Outcome added = exec(cluster, words.toArray(String[]::new));
    assertThat(added.status()).as("%s", added).isZero();
    assertThat(added.out()).contains(member.name() + " is a member", member.name() + " is in sync");
  }

  /** It still has its record and its data, and both name it as a member. */
  private static void comesBack(ProcessCluster cluster, Member old) throws Exception {
    old.start();
    Operator beside = new Operator(cluster.processes(), old.name());
    String wanted = "regent add " + old.name();
    new Await()
        .until(wanted, TIMEOUT, () -> beside.exec("status", "--json").out().contains(wanted));
    assertThat(old.runs()).isTrue();
    orders(cluster, old);
    assertThat(cluster.awaitRedundant().inSync()).hasSize(2).contains(old.name());
  }

  private static void removes(ProcessCluster cluster, Member old) throws Exception {
    cluster.processes().forget(old);
    Outcome removed = exec(cluster, "remove", old.name());
    assertThat(removed.status()).as("%s", removed).isZero();
    assertThat(exec(cluster, "status", "--json").out()).doesNotContain(old.name());
    Status shrunk = cluster.awaitRedundant();
    assertThat(shrunk.inSync()).hasSize(1).doesNotContain(old.name());
    cluster.await("the removed node exits", now -> !old.runs());
    Outcome again = exec(cluster, "remove", old.name());
    assertThat(again.status()).as("%s", again).isOne();
    assertThat(again.err()).contains("is not a member");
    Outcome needed = exec(cluster, "remove", shrunk.inSync().iterator().next());
    assertThat(needed.status()).isOne();
    assertThat(needed.err()).contains("too few");
  }

  private static Outcome exec(ProcessCluster cluster, String... words) throws Exception {
    Outcome outcome = new Operator(cluster.processes(), "arbiter").exec(words);
    LOG.info("{}", outcome);
    return outcome;
  }
}
