package dev.regent.node.cli.view;

import static dev.regent.node.observation.status.Statuses.COPY_OF_S;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.core.report.MemberFindings;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatus.Slot;
import dev.regent.protocol.messages.MemberStatus.SlotState;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import dev.regent.protocol.status.NearMisses;
import dev.regent.protocol.status.SavedWalFolder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StatusTableTest {

  @Test
  void logicalSlotsAreListedWithTheirStateAfterAFailover() {
    MemberStatus primary =
        MemberStatusBuilder.from(Statuses.primary(true))
            .slots(
                List.of(
                    new Slot("capture", "debezium at 10.0.0.5", 4096, SlotState.FAILOVER),
                    new Slot("new", "", 0, SlotState.FAILOVER),
                    new Slot("sales", "", 1 << 30, SlotState.LOCAL)))
            .build();
    MemberStatus standby =
        MemberStatusBuilder.from(Statuses.standby(COPY_OF_S))
            .slots(List.of(new Slot("capture", "", 8192, SlotState.COPY)))
            .build();

    assertThat(
            new StatusTable(Statuses.status(primary, standby, Statuses.arbiter()), false).render())
        .contains(
            """

            SLOT     ON  CONSUMER              RETAINS  AFTER A FAILOVER
            capture  p   debezium at 10.0.0.5  4.1kB    survives
            new      p   -                     0B       not copied yet
            sales    p   -                     1.1GB    local

            """);
  }

  @Test
  void aLongerLeaseIsShownWithItsReason() {
    MemberRow primary =
        MemberRowBuilder.builder()
            .member("pg-1")
            .longerLease(Optional.of(new LongerLease(4000, "processes wait for memory")))
            .build();
    assertThat(NearMissLines.of(ClusterStatusBuilder.builder().members(List.of(primary)).build()))
        .containsExactly(
            "lease of pg-1: 4.0 s, because processes wait for memory; it shrinks after a minute of calm");
  }

  @Test
  void nearMissesAreListedWithoutChangingTheVerdict() {
    ClusterStatus status =
        Statuses.status(
            MemberStatusBuilder.from(Statuses.primary(true))
                .nearMisses(Optional.of(new NearMisses(3, 1, 2100, 0, 300, 0)))
                .build(),
            MemberStatusBuilder.from(Statuses.standby(COPY_OF_S))
                .nearMisses(Optional.of(new NearMisses(0, 0, 300, 0, 0, 0)))
                .build(),
            Statuses.arbiter());

    assertThat(new StatusTable(status, false).render().lines().filter(it -> it.startsWith("near")))
        .containsExactly(
            "near misses of p in 24 h: 1 lease lapse, 3 late renewals, longest pause 2.1 s");
    assertThat(status.findings()).isEmpty();
  }

  @Test
  void savedWalIsListedWithItsCommitsButIsNotAProblem() {
    ClusterStatus status =
        Statuses.status(
            Statuses.primary(true),
            MemberStatusBuilder.from(Statuses.standby(COPY_OF_S))
                .savedWal(
                    List.of(
                        new SavedWalFolder("/a", Optional.of(1L)),
                        new SavedWalFolder("/b", Optional.empty())))
                .build(),
            Statuses.arbiter());

    assertThat(new StatusTable(status, false).render())
        .contains(
            """
            saved WAL of s: 1 commit that the primary lacks in /a
            saved WAL of s: an unknown number of commits that the primary lacks in /b
                clients may have seen these commits succeed\
            """)
        .doesNotContain("Problems");
  }

  @Test
  void theTableOfAHealthyClusterShowsEveryMember() {
    String table =
        new StatusTable(
                Statuses.status(
                    Statuses.primary(true), Statuses.standby(COPY_OF_S), Statuses.arbiter()),
                false)
            .render();

    assertThat(table)
        .isEqualTo(
            """
            Primary:      p, accepts clients
            Commits:      safe, each waits for s
            If it fails:  s takes over in about 1 s; no commit is lost
            Last backup:  2026-12-20 15:04:05+00

            MEMBER  ROLE     STATE               EPOCH  TIMELINE  LSN        LAG  IN-SYNC  LEASE  FENCE
            p       primary  ready: leading      2      2         0/3000148  -    -        840ms  open
            s       standby  ready: following p  2      2         0/3000100  72B  yes      -      blocked
            a       arbiter  ready: voting       1      -         -          -    -        -      -

            cluster state 2.3: primary p, timeline 2, system identifier 7000000000000000001
            fence nftables: clients of this host
            as seen by p
            """);
  }

  @Test
  void anEpochAfterAForcedPromotionIsShownWithItsGeneration() {
    ClusterStatus one = Statuses.status(Statuses.primary(true));
    List<MemberRow> members =
        one.members().stream()
            .map(row -> MemberRowBuilder.from(row).epoch(Optional.of(518_803_000_001L)).build())
            .toList();

    assertThat(
            new StatusTable(ClusterStatusBuilder.from(one).members(members).build(), false)
                .render())
        .contains(" 518803:1 ");
  }

  @Test
  void aRemoteSiteIsShownWithItsLag() {
    ClusterStatus one =
        Statuses.status(Statuses.primary(true), Statuses.standby(COPY_OF_S), Statuses.arbiter());
    List<MemberRow> members =
        one.members().stream()
            .map(row -> MemberRowBuilder.from(row).site(row.member().equals("s") ? "b" : ""))
            .map(MemberRowBuilder::build)
            .toList();

    assertThat(
            new StatusTable(ClusterStatusBuilder.from(one).members(members).build(), false)
                .render())
        .contains(
            "MEMBER  SITE  ROLE ", "s       b     standby ", "\nsite b: s follows, 72B behind");
  }

  @Test
  void unreachableMembersAreShownWithNoAnswer() {
    String table =
        new StatusTable(Statuses.status(Statuses.standby("00000000000000cc")), false).render();

    assertThat(table.lines().map(line -> line.replaceAll(" +", " ")))
        .containsSubsequence(
            "MEMBER ROLE STATE EPOCH TIMELINE LSN LAG IN-SYNC LEASE FENCE",
            "p - no answer - - - - - - -",
            "s standby ready: following p 2 2 0/3000100 - no - blocked",
            "a - no answer - - - - - - -");
  }

  @Test
  void aFindingIsPrintedOnItsOwnLineWithItsRemedy() {
    MemberStatus troubled =
        Statuses.arbiter()
            .withFindings(
                List.of(
                    MemberFindings.witnessWriteFailed("cannot write: No space left on device")));
    assertThat(new StatusTable(Statuses.status(troubled), false).render())
        .contains("\na: cannot write: No space left on device; ", "\n    -> the disk is full");
  }

  @Test
  void theNewestBackupOfAnyMemberIsShown() {
    MemberStatus former =
        MemberStatusBuilder.from(Statuses.standby(COPY_OF_S))
            .lastBackup("2026-12-13T15:04:05Z")
            .build();
    assertThat(new StatusTable(Statuses.status(Statuses.primary(true), former), false).render())
        .containsOnlyOnce("Last backup:")
        .contains("Last backup:  2026-12-20 15:04:05+00");
  }

  @Test
  void theTableSaysIfNoPrimaryWasElectedYet() {
    assertThat(new StatusTable(Statuses.status(), false).render())
        .contains("no primary has been elected yet");
  }

  @Test
  void coloursChangeNothingElse() {
    var document = Statuses.status(Statuses.primary(false), Statuses.arbiter());
    String coloured = new StatusTable(document, true).render();

    assertThat(coloured)
        .contains("\u001b[33mnot ready: leading\u001b[0m")
        .contains("\u001b[31mno answer\u001b[0m")
        .contains("\u001b[32mready: voting\u001b[0m");
    assertThat(coloured.replaceAll("\u001b\\[\\d+m", ""))
        .isEqualTo(new StatusTable(document, false).render());
  }
}
