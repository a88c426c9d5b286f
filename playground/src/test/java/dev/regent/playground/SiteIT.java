package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** A member in another site, which takes over as planned, and when the first site is gone. */
@OnPlayground(shared = true)
@Order(3) // Other tests cannot reuse the cluster that it leaves.
@Area("networks")
final class SiteIT {
  private static final String THERE = "pg-3";

  @Test
  void aRemoteSiteTakesOverHandsBackAndServesWhenTheFirstSiteIsLost(TestCluster trial)
      throws Exception {
    trial.redundant();
    Member first = trial.primary();
    List<Member> here = List.copyOf(trial.cluster().members());
    adds(trial, trial.grow(THERE));
    try (Load load = trial.write()) {
      assertThat(types(trial, "arbiter", "switchover", "--site", "b").out())
          .contains("the old site may be switched off now");
      assertThat(trial.cluster().status().witnesses()).containsExactly(THERE);
      trial.goesOn(load);
      trial.await("the first site follows", now -> follow(now, here));
      types(trial, "arbiter", "switchover", "--to", first.name());
      trial.nothingLost(load);
    }
    trial.await("the other site follows again", now -> follows(now, THERE));

    here.forEach(Member::kill);
    trial.await(
        "it says what would be lost",
        now -> now.row(THERE).filter(row -> row.loss().isPresent()).isPresent());
    trial.awaitFirstProblem(ProblemCode.MEMBER_UNREACHABLE, first);
    String off = here.stream().map(Member::name).collect(Collectors.joining(","));
    Outcome promoted =
        types(trial, THERE, "promote", "--site", "b", "--accept-data-loss", "--off", off);
    assertThat(promoted.out())
        .contains(
            "has replayed the WAL that it could fetch",
            "the last contact with the primary was",
            "is now primary and accepts clients");
    here.forEach(Member::start);
    Status after = trial.await("the first site follows", now -> follow(now, here));
    assertThat(after.serves(THERE)).isTrue();
  }

  private static void adds(TestCluster trial, Member there) throws Exception {
    there.start();
    List<String> words = new ArrayList<>(List.of("add", THERE, "--site", "b", "--wait"));
    words.addAll(Members.addressOptions(there));
    types(trial, "arbiter", words.toArray(String[]::new));
    Status now = trial.cluster().status();
    assertThat(now.witnesses()).hasSize(3).doesNotContain(THERE);
    assertThat(now.inSync()).doesNotContain(THERE);
  }

  private static boolean follow(Status now, List<Member> members) {
    return members.stream()
        .filter(Member::holdsData)
        .allMatch(member -> follows(now, member.name()));
  }

  private static boolean follows(Status now, String member) {
    return now.row(member).filter(row -> row.isStandby() && row.ready()).isPresent();
  }

  private static Outcome types(TestCluster trial, String on, String... words) throws Exception {
    Outcome outcome = new Operator(trial.cluster(), on).types(words);
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }
}
