package dev.regent.node.observation.status;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.status.WaitReason;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClusterWaitTest {
  private static final MemberRow P = Situation.primary("p");
  private static final MemberRow S = Situation.standby("s");

  private static ClusterStatus status(List<String> inSync, MemberRow primary, MemberRow standby) {
    return Situation.status(
        "p",
        inSync,
        inSync.size(),
        List.of("p", "s", "a"),
        primary,
        standby,
        Situation.arbiter("a"));
  }

  private static MemberRow waiting(MemberRow row, WaitReason reason, String member) {
    Wait wait = new Wait(reason, member, row.member() + " waits", 12_000, Optional.of(29_100L));
    return MemberRowBuilder.from(row).waitingFor(Optional.of(wait)).build();
  }

  private static SummaryLine lastLine(ClusterStatus status) {
    return new Diagnosis(status).summary().get(2);
  }

  @Test
  void anElectionIsDescribedByTheMemberThatWaits() {
    MemberRow standby =
        waiting(MemberRowBuilder.from(S).ready(false).build(), WaitReason.REPLAY, "s");
    assertThat(lastLine(status(List.of("s"), Situation.silent(P, 20), standby)).text())
        .contains("s waits; 12 s so far, about 30 s left");
  }

  @ParameterizedTest
  @CsvSource({"9000, ''", "60000, 'if this lasts, read the log of a'"})
  void aLongWaitWithoutAnEstimateNamesTheLogToRead(long millis, String remedy) {
    Wait wait = new Wait(WaitReason.RECORDING, "a", "s waits", millis, Optional.empty());
    MemberRow standby = MemberRowBuilder.from(S).ready(false).waitingFor(Optional.of(wait)).build();
    ClusterStatus status = status(List.of("s"), Situation.silent(P, 70), standby);

    assertThat(new NoPrimary(status).explain().remedy()).isEqualTo(remedy);
    assertThat(lastLine(status).text()).isEqualTo(wait.sentence());
  }

  @Test
  void aStandbyExplainsWhyThePrimaryWaitsForIt() {
    ClusterStatus status =
        status(List.of(), waiting(P, WaitReason.STANDBY, "s"), waiting(S, WaitReason.COPY, "s"));
    assertThat(new ClusterWait(status).find().map(Wait::reason)).contains(WaitReason.COPY);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      900    | 0     |               | s takes over in about 1 s;
      900    | 4000  |               | s takes over in about 4 s;
      900    | 30000 | FAILOVER_SLOW | s takes over in about 30 s, because s has a backlog of WAL to replay;
      900    |       | FAILOVER_SLOW | s takes over, but s has stopped replaying WAL;
      115074 | 0     | FAILOVER_SLOW | s takes over in about 115 s, because p holds a lease that is much longer
      """)
  void theEstimateIncludesTheBacklogAndTheGrantedLease(
      long lease, Long replay, ProblemCode code, String text) {
    SummaryLine line =
        lastLine(
            status(
                List.of("s"),
                MemberRowBuilder.from(P).leaseLeftMillis(Optional.of(lease)).build(),
                MemberRowBuilder.from(S)
                    .replay(Optional.of(new ReplayStatus(1 << 25, Optional.ofNullable(replay))))
                    .build()));
    assertThat(line.text()).startsWith(text);
    assertThat(line.code()).isEqualTo(Optional.ofNullable(code));
  }
}
