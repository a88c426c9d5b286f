package dev.regent.node.cli.view;

import static dev.regent.core.report.MemberFindings.cloneFailed;
import static dev.regent.core.report.MemberFindings.notStreaming;
import static dev.regent.core.report.MemberFindings.startFailed;
import static dev.regent.core.report.MemberFindings.witnessWriteFailed;
import static dev.regent.node.addresses.PathProbe.Port.OPEN;
import static dev.regent.node.addresses.PathProbe.Port.REFUSED;
import static dev.regent.node.addresses.PathProbe.Port.UNREACHABLE;
import static dev.regent.node.observation.status.Statuses.A;
import static dev.regent.node.observation.status.Statuses.P;
import static dev.regent.node.observation.status.Statuses.S;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Named.named;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import dev.regent.core.report.Remedies;
import dev.regent.core.values.ProcessFailure;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.observation.status.Incident;
import dev.regent.node.observation.status.RootCauses;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.status.ReplayStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** For each fault, every running member reports the same root cause first, with its own advice. */
class FaultsTest {
  private static final String CONNECTING =
      "could not connect to the primary server: connection to server at \"10.0.7.1\", port 5432 failed: ";

  private static final Finding CANNOT_VOTE =
      witnessWriteFailed("cannot write /var/lib/regent/witness/record: Input/output error");
  private static final Finding DAMAGED =
      Finding.warning(ProblemCode.POSTGRES_DAMAGED, "PostgreSQL is damaged", "check the disk");

  record Fault(String name, Incident incident, String first, String advice) {
    @Override
    public String toString() {
      return name;
    }
  }

  static List<Fault> faults() {
    List<Fault> all = new ArrayList<>(ofMachines());
    all.addAll(ofReplication());
    all.addAll(ofStarts());
    all.addAll(ofBackups());
    all.addAll(ofInterruptions());
    return all;
  }

  private static List<Fault> ofMachines() {
    return List.of(
        new Fault(
            "the standby's node is stopped",
            withoutStandby().down(S, REFUSED),
            "MEMBER_UNREACHABLE s",
            "its node is stopped"),
        new Fault(
            "the standby's machine is off",
            withoutStandby().down(S, UNREACHABLE),
            "MEMBER_UNREACHABLE s",
            "machine does not reply"),
        new Fault(
            "the standby's node hangs",
            withoutStandby().down(S, OPEN),
            "MEMBER_UNREACHABLE s",
            "is running but hangs"),
        new Fault(
            "the arbiter is stopped",
            new Incident().down(A, REFUSED),
            "MEMBER_UNREACHABLE a",
            "its node is stopped"),
        new Fault(
            "the primary is off, and no standby was in sync",
            withoutStandby().down(P, UNREACHABLE),
            "MEMBER_UNREACHABLE p",
            "machine does not reply"),
        new Fault(
            "the link between the primary and the standby is cut",
            withoutStandby()
                .cut(P, S, UNREACHABLE)
                .reports(S, notStreaming(CONNECTING + "Connection timed out")),
            "LINK_BROKEN p s",
            "between these two members"),
        new Fault(
            "the link between the primary and the arbiter is cut",
            new Incident().cut(P, A, UNREACHABLE),
            "LINK_BROKEN p a",
            "between these two members"),
        new Fault(
            "the primary is off, and the arbiter's disk fails",
            new Incident()
                .down(P, UNREACHABLE)
                .in(S, "standby", PhaseCode.WAITING_FOR_PRIMARY, "has no primary to follow")
                .reports(A, CANNOT_VOTE),
            "WITNESS_WRITE_FAILED a",
            "the disk or file system is failing"),
        new Fault(
            "the standby is damaged",
            withoutStandby().reports(S, DAMAGED),
            "POSTGRES_DAMAGED s",
            "check the disk"),
        new Fault(
            "the primary is damaged",
            new Incident()
                .in(P, "primary", PhaseCode.DEGRADED, "lets clients in, but new sessions fail")
                .reports(P, DAMAGED),
            "POSTGRES_DAMAGED p",
            "check the disk"),
        new Fault(
            "a query blocks replay",
            new Incident()
                .change(
                    S, it -> it.replay(Optional.of(new ReplayStatus(1 << 25, Optional.empty()))))
                .reports(
                    S,
                    Finding.warning(ProblemCode.REPLAY_BLOCKED, "replay waits", "end the query")),
            "REPLAY_BLOCKED s",
            "end the query"),
        new Fault(
            "replay is paused",
            withoutStandby()
                .change(
                    S, it -> it.replay(Optional.of(new ReplayStatus(1 << 25, Optional.empty())))),
            "STANDBY_NOT_IN_SYNC s",
            "pg_wal_replay_resume()"),
        new Fault(
            "replay is paused, and the primary has just resumed its commits",
            withoutStandby()
                .change(P, it -> it.standbys(Statuses.primary(true).standbys()))
                .change(S, it -> it.replay(Optional.of(new ReplayStatus(24, Optional.empty())))),
            "STANDBY_NOT_IN_SYNC s",
            "pg_wal_replay_resume()"),
        new Fault(
            "the arbiter's disk fails",
            new Incident().reports(A, CANNOT_VOTE),
            "WITNESS_WRITE_FAILED a",
            "the disk or file system is failing"));
  }

  private static List<Fault> ofReplication() {
    return List.of(
        stream(
            "the replication passwords differ",
            CONNECTING + "FATAL:  password authentication failed for user \"replicator\"",
            "another password"),
        stream(
            "the standby has a new address",
            CONNECTING
                + "FATAL:  pg_hba.conf rejects replication connection for host \"10.0.7.21\"",
            "does not admit the address"),
        stream(
            "a firewall drops replication",
            CONNECTING + "Connection timed out",
            "a firewall drops"),
        stream(
            "a firewall rejects replication",
            "Connection to 10.0.7.1:5432 refused. Check that",
            "a firewall rejects"),
        stream("the route is missing", CONNECTING + "No route to host", "this member's routes"),
        stream(
            "the path loses large packets",
            "terminating walreceiver due to timeout",
            "packets are lost"),
        stream(
            "the certificate authorities differ",
            CONNECTING + "SSL error: certificate verify failed",
            "authority.crt"),
        stream(
            "the primary's shared memory was deleted",
            CONNECTING
                + "FATAL:  could not open shared memory segment \"/PostgreSQL.1\": No such file or directory",
            "/dev/shm"),
        stream(
            "all WAL senders are in use",
            "number of requested standby connections exceeds \"max_wal_senders\" (currently 20)",
            "no free WAL sender"),
        stream(
            "a WAL record is damaged",
            "incorrect resource manager data checksum in record at 0/3E00A70",
            "WAL record is damaged"),
        stream(
            "the error shows no cause",
            "terminating walreceiver process due to administrator command",
            "does not show the cause"),
        new Fault(
            "the clone does not fit",
            withoutStandby()
                .in(S, "none", PhaseCode.NO_DATA, "no data yet")
                .reports(S, cloneFailed("base/16384/2619: No space left on device")),
            "CLONE_FAILED s",
            "the disk is full"));
  }

  private static List<Fault> ofStarts() {
    return List.of(
        start(
            "another server uses the port",
            "could not bind IPv4 address \"0.0.0.0\": Address already in use",
            "another process"),
        start(
            "the data directory is group-writable",
            "data directory \"/var/lib/regent/data\" has invalid permissions",
            "chmod 700"),
        start(
            "a tablespace is mounted read-only",
            "could not set permissions on directory \"/srv/ts\": Read-only file system",
            "mount it for writing"),
        start(
            "a preloaded library was removed",
            "could not access file \"pg_cron\": No such file or directory",
            "install its package"),
        start(
            "a power cut damaged the WAL",
            "could not locate a valid checkpoint record",
            "files are damaged"),
        new Fault(
            "no member starts with the cipher list",
            withoutStandby()
                .down(S, REFUSED)
                .in(P, "none", PhaseCode.POSTGRES_DOWN, "PostgreSQL is down and will be restarted")
                .reports(
                    P,
                    startFailed(
                        ProcessFailure.of(
                            "could not set the cipher list (no valid ciphers available)"))),
            "POSTGRES_START_FAILED p",
            "regent config unset ssl_ciphers"));
  }

  private static List<Fault> ofBackups() {
    return List.of(
        new Fault(
            "the repository is not mounted",
            new Incident()
                .withBackups()
                .reports(
                    P,
                    Finding.warning(
                        ProblemCode.ARCHIVING_FAILED,
                        "archiving fails: WAL accumulates until the disk is full",
                        "see the log"))
                .reports(
                    P,
                    Finding.warning(
                        ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
                        "the repository is unavailable",
                        "mount it")),
            "BACKUP_REPOSITORY_UNAVAILABLE p",
            "mount it"),
        new Fault(
            "a backup hangs",
            new Incident()
                .withBackups()
                .reports(
                    P,
                    Finding.warning(
                        ProblemCode.BACKUP_OVERDUE, "no backup since 15:04", "run regent backup"))
                .reports(
                    S,
                    Finding.warning(
                        ProblemCode.BACKUP_FAILED,
                        "the scheduled backup failed",
                        Remedies.forRepository(
                            "the WAL segment was not archived before the timeout"))),
            "BACKUP_FAILED s",
            "does not archive its WAL in time"));
  }

  private static List<Fault> ofInterruptions() {
    return List.of(
        new Fault(
            "the elected p is killed before its promotion, and the old primary is still listed",
            new Incident().down(P, REFUSED).in(S, "standby", PhaseCode.CANDIDATE, "requests votes"),
            "MEMBER_UNREACHABLE p",
            "its node is stopped"),
        new Fault(
            "the primary is killed during a rollback",
            new Incident().down(P, REFUSED).in(S, "none", PhaseCode.ROLLING_BACK, "rolling back"),
            "MEMBER_UNREACHABLE p",
            "its node is stopped"));
  }

  private static Incident withoutStandby() {
    return new Incident().withoutStandby();
  }

  private static Fault stream(String name, String error, String advice) {
    return new Fault(
        name, withoutStandby().reports(S, notStreaming(error)), "STANDBY_NOT_STREAMING s", advice);
  }

  private static Fault start(String name, String error, String advice) {
    Incident incident =
        withoutStandby()
            .in(S, "none", PhaseCode.POSTGRES_DOWN, "PostgreSQL is down and will be restarted")
            .reports(S, startFailed(ProcessFailure.of(error)));
    return new Fault(name, incident, "POSTGRES_START_FAILED s", advice);
  }

  @ParameterizedTest
  @MethodSource("faults")
  void everyMemberReportsTheRootCauseFirst(Fault fault) {
    for (ClusterStatus view : fault.incident().views()) {
      String text = new StatusTable(view, false).render();
      Finding first = view.findings().getFirst();

      assertThat(first.code() + " " + String.join(" ", first.members()))
          .as(text)
          .isEqualTo(fault.first());
      assertThat(first.remedy()).as(text).contains(fault.advice());
      assertThat(view.findings()).as(text).allMatch(it -> it.tone().compareTo(first.tone()) <= 0);
      assertThat(view.findings())
          .as(text)
          .filteredOn(it -> it.members().isEmpty())
          .allMatch(it -> it.causedBy().isPresent());
      assertThat(text).doesNotContain("--accept-data-loss", "regent reinit");
      assertThat(view.members())
          .filteredOn(row -> row.showsLife())
          .allSatisfy(
              row -> assertThat(text).doesNotContainPattern("start " + row.member() + "\\b"));
      if (view.members().stream().allMatch(MemberRow::showsLife)) {
        assertThat(view.findings())
            .extracting(Finding::remedy)
            .noneMatch(remedy -> remedy.matches(".*\\bis (down|off|on)\\b.*"));
      }
    }
  }

  static List<Incident> missingVotes() {
    return List.of(
        new Incident().reports(A, CANNOT_VOTE),
        new Incident().reports(S, CANNOT_VOTE),
        new Incident().cut(S, A, UNREACHABLE));
  }

  @ParameterizedTest
  @MethodSource("missingVotes")
  void noFailoverIsPromisedWithoutAVoteThatItNeeds(Incident incident) {
    ClusterStatus view = incident.seenBy(P);

    assertThat(view.summary().getLast().text())
        .startsWith("failover is not possible: only 1 of 3 voters");
    assertThat(view.failoverMillis()).isEmpty();
    assertThat(view.findings().getLast().causedBy()).contains(view.findings().getFirst().code());
  }

  @Test
  void anIsolatedMemberSuspectsItsOwnNetworkFirst() {
    Incident incident = withoutStandby().cut(S, P, UNREACHABLE).cut(S, A, UNREACHABLE);

    for (ClusterStatus view : incident.views()) {
      boolean isIsolated = view.answeredBy().equals("s");
      Finding first = view.findings().getFirst();
      assertThat(first.code()).isEqualTo(ProblemCode.MEMBER_UNREACHABLE);
      assertThat(first.members()).containsExactly(isIsolated ? "p" : "s");
      assertThat(first.remedy()).contains(isIsolated ? "s may be cut off" : "does not reply");
    }
  }

  @Test
  void membersWhoseConnectionsAreDeadDoNotCallEachOtherStopped() {
    for (ClusterStatus view :
        new Incident().cut(P, S, OPEN).cut(P, A, OPEN).cut(S, A, OPEN).views()) {
      Finding first = view.findings().getFirst();
      assertThat(first.code()).isEqualTo(ProblemCode.MEMBER_UNREACHABLE);
      assertThat(first.members()).containsExactly(view.answeredBy().equals("p") ? "s" : "p");
      assertThat(first.remedy()).contains("check the firewalls");
    }
  }

  /** These faults end without an operator, and the problem has no member of its own. */
  static List<Arguments> passingFaults() {
    ReplayStatus backlog = new ReplayStatus(1 << 25, Optional.of(30_000L));
    return List.of(
        arguments(
            named(
                "the primary's PostgreSQL crashes or is suspended",
                new Incident().in(P, "none", PhaseCode.DEMOTING, "demoting")),
            ProblemCode.ELECTION_IN_PROGRESS,
            "elected"),
        arguments(
            named(
                "the standby's PostgreSQL crashes during an upgrade",
                new Incident()
                    .in(P, "none", PhaseCode.UPGRADING, "upgrading")
                    .in(
                        S,
                        "none",
                        PhaseCode.POSTGRES_DOWN,
                        "PostgreSQL is down and will be restarted")),
            ProblemCode.UPGRADE_IN_PROGRESS,
            "upgrad"),
        arguments(
            named(
                "replay is slow", new Incident().change(S, it -> it.replay(Optional.of(backlog)))),
            ProblemCode.FAILOVER_SLOW,
            "s has a backlog"),
        arguments(
            named(
                "the standby's data is deleted",
                withoutStandby().in(S, "none", PhaseCode.CLONING, "cloning p")),
            ProblemCode.NO_SYNC_STANDBY,
            "s: cloning p"));
  }

  @ParameterizedTest
  @MethodSource("passingFaults")
  void everyMemberReportsWhatTheClusterWaitsFor(Incident incident, ProblemCode code, String text) {
    assertThat(incident.views())
        .hasSize(3)
        .extracting(view -> view.findings().getFirst())
        .allMatch(first -> first.code() == code && first.problem().contains(text));
  }

  /** A problem whose text changes never counts as lasting, so it would run no hook. */
  @Test
  void repeatedFailedStartsAreOneProblem() {
    String error = "[%d] postmaster FATAL:  no socket";

    assertThat(startFailed(ProcessFailure.of(error.formatted(7513))))
        .isEqualTo(startFailed(ProcessFailure.of(error.formatted(7520))))
        .extracting(Finding::problem)
        .isEqualTo("PostgreSQL does not start: FATAL:  no socket");
  }

  @Test
  void damageThatTheNodeHasFoundGetsTheAdviceForDamagedFiles() {
    assertThat(startFailed(ProcessFailure.ofDamage("any text")).toString())
        .contains("files are damaged");
  }

  @Test
  void aLostRepositoryIsNotCalledRestorable() {
    assertThat(ofBackups().getFirst().incident().seenBy(A).backupSummary().map(SummaryLine::text))
        .contains("the repository is unavailable");
  }

  @Test
  void aRefusedStreamDuringAnElectionIsNotBlamedOnAFirewall() {
    Incident incident =
        new Incident()
            .in(P, "none", PhaseCode.DEMOTING, "demoting")
            .reports(S, notStreaming(CONNECTING + "Connection refused"));

    assertThat(incident.seenBy(A).findings())
        .extracting(Finding::causedBy)
        .containsExactly(Optional.empty(), Optional.of(ProblemCode.ELECTION_IN_PROGRESS));
  }

  @Test
  void aFailoverNeedsNoVoteOfThePrimary() {
    assertThat(new Incident().reports(P, CANNOT_VOTE).seenBy(A).failoverMillis()).isPresent();
  }

  @Test
  void onlyMembersWithoutASignOfLifeAreToBeStarted() {
    ClusterStatus view =
        new Incident()
            .down(P, OPEN)
            .in(S, "standby", PhaseCode.AWAITING_FAILOVER, "waits for regent failover")
            .seenBy(S);

    assertThat(view.summary().getLast().text()).contains("wait until p has recovered");
  }

  @ParameterizedTest
  @CsvSource({"5432, true", "'7355, 5432', false"})
  void aFailedStartExplainsOnlyPostgresOwnPort(String ports, boolean isConsequence) {
    ClusterStatus view = start("", "Address already in use", "").incident().seenBy(A);
    List<Finding> findings = new ArrayList<>(view.findings());
    findings.add(
        Finding.warning(ProblemCode.PORT_UNREACHABLE, "cannot connect to s", "open the port")
            .withDetails(Map.of("member", "s", "ports", ports))
            .on(List.of("p")));

    assertThat(RootCauses.first(findings, view))
        .filteredOn(it -> it.code() == ProblemCode.PORT_UNREACHABLE)
        .extracting(Finding::causedBy)
        .containsExactly(
            Optional.of(ProblemCode.POSTGRES_START_FAILED).filter(it -> isConsequence));
  }

  @Test
  void aStandbyThatIsCutOffFromThePrimaryReportsNoOutage() {
    ClusterStatus view = withoutStandby().cut(P, S, UNREACHABLE).seenBy(S);

    assertThat(view.summary()).extracting(SummaryLine::tone).containsOnly(Tone.UNKNOWN);
    assertThat(view.summary().getLast().text())
        .startsWith("p does not answer s, but other members reach it");
  }

  @ParameterizedTest
  @CsvSource({"OPEN, false", "REFUSED, false", "UNREACHABLE, true"})
  void aForcedPromotionIsOfferedOnlyIfNoMachineReplies(Port port, boolean isOffered) {
    ClusterStatus view =
        new Incident()
            .down(P, UNREACHABLE)
            .down(A, port)
            .in(S, "standby", PhaseCode.WAITING_FOR_PRIMARY, "has no primary to follow")
            .seenBy(S);

    assertThat(view.findings())
        .extracting(Finding::code)
        .containsExactly(
            ProblemCode.MEMBER_UNREACHABLE, ProblemCode.MEMBER_UNREACHABLE, ProblemCode.NO_QUORUM);
    assertThat(
            new StatusTable(view, false)
                .render()
                .lines()
                .map(String::strip)
                .anyMatch("regent promote --accept-data-loss s"::equals))
        .isEqualTo(isOffered);
  }

  @Test
  void aPortIsTheCauseOnlyIfItsMemberIsRunning() {
    assertThat(withBlockedPort(withoutStandby().cut(P, S, UNREACHABLE)))
        .isEqualTo(ProblemCode.PORT_UNREACHABLE);
    assertThat(withBlockedPort(withoutStandby().down(S, REFUSED)))
        .isEqualTo(ProblemCode.MEMBER_UNREACHABLE);
  }

  @ParameterizedTest
  @CsvSource({"false, HOST_NOT_RESOLVED", "true, MEMBER_UNREACHABLE"})
  void aHostNameExplainsASilentMemberOnlyIfNoAddressIsKnown(boolean hasAddress, ProblemCode first) {
    ClusterStatus view = withoutStandby().down(S, Port.OPEN).seenBy(A);
    List<Finding> findings = new ArrayList<>(view.findings());
    findings.add(
        Finding.warning(ProblemCode.HOST_NOT_RESOLVED, "cannot resolve p", "check DNS")
            .withDetails(hasAddress ? Map.of() : Map.of("member", "p"))
            .on(List.of("s")));

    assertThat(RootCauses.first(findings, view).getFirst().code()).isEqualTo(first);
  }

  /** Returns the only root cause that the doctor reports if p cannot connect to s. */
  private static ProblemCode withBlockedPort(Incident incident) {
    ClusterStatus view = incident.seenBy(A);
    List<Finding> findings = new ArrayList<>(view.findings());
    findings.add(
        Finding.warning(ProblemCode.PORT_UNREACHABLE, "cannot connect to s", "open the port")
            .withDetails(Map.of("member", "s"))
            .on(List.of("p")));
    List<Finding> ordered = RootCauses.first(findings, view);

    assertThat(ordered)
        .hasSameSizeAs(findings)
        .filteredOn(it -> it.causedBy().isEmpty())
        .hasSize(1);
    return ordered.getFirst().code();
  }

  @ParameterizedTest
  @CsvSource({
    "BACKUP_VERIFICATION_FAILED, the last restore test failed",
    "ARCHIVING_FAILED, archiving fails"
  })
  void theVerdictOnBackupsShowsTheirProblem(ProblemCode code, String headline) {
    Incident incident = new Incident().withBackups();
    assertThat(incident.seenBy(A).backupSummary().map(SummaryLine::tone)).contains(Tone.GOOD);

    ClusterStatus view =
        incident.reports(P, Finding.warning(code, headline + ": details", "fix it")).seenBy(A);

    assertThat(view.backupSummary())
        .contains(
            new SummaryLine(
                "Backups",
                headline + "; restorable back to 2026-12-20 15:04:05+00",
                Tone.WARNING,
                Optional.of(code)));
    assertThat(new StatusTable(view, false).render())
        .contains("Backups:      " + headline, "Problems:     " + code);
  }

  @Test
  void theVerdictOnBackupsBeginsWithTheFailedTest() {
    String failed = "the last restore test failed";
    BackupStatus backups =
        new BackupStatus(
            "restorable back to noon; " + failed,
            Optional.empty(),
            Optional.empty(),
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    Incident incident =
        new Incident()
            .change(P, it -> it.backups(Optional.of(backups)))
            .reports(P, Finding.warning(ProblemCode.BACKUP_VERIFICATION_FAILED, failed, "fix it"));

    assertThat(incident.seenBy(A).backupSummary().orElseThrow().text()).startsWith(failed);
  }

  static List<Arguments> writeAccess() {
    Finding full = Finding.warning(ProblemCode.CONNECTION_LIMIT_REACHED, "is full", "end sessions");
    Finding closed =
        Finding.warning(ProblemCode.DATABASE_REJECTS_CONNECTIONS, "is closed", "open it");
    Function<String, Finding> readOnly =
        place -> Finding.warning(ProblemCode.PRIMARY_READ_ONLY, "it is on " + place, "reset it");
    return List.of(
        arguments(new Incident().reports(P, closed), "Clients can write, except in the databases"),
        arguments(
            new Incident().reports(P, readOnly.apply("in the database a")),
            "Clients can write, except"),
        arguments(
            new Incident().reports(P, readOnly.apply("in all databases")), "Clients may be unable"),
        arguments(withoutStandby().down(S, REFUSED), "Clients can write: p is"),
        arguments(withoutStandby().cut(P, S, UNREACHABLE), "Clients can write: p is"),
        arguments(new Incident().reports(S, full), "Clients can write: p is"),
        arguments(
            new Incident().reports(P, full),
            "Clients may be unable to write: p is the primary, but see CONNECTION_LIMIT"),
        arguments(
            new Incident().down(S, REFUSED),
            "Clients may be unable to write: p is the primary, but its commits wait"),
        arguments(withoutStandby().down(P, UNREACHABLE), "Clients CANNOT write"),
        arguments(
            blocked()
                .cut(P, S, OPEN)
                .down(A, UNREACHABLE)
                .in(S, "standby", PhaseCode.FOLLOWING, "following p"),
            "Clients CANNOT write"),
        arguments(blocked().down(S, REFUSED).down(A, REFUSED), "Clients probably CANNOT write"),
        arguments(blocked().down(S, UNREACHABLE).down(A, REFUSED), "It is unknown whether"));
  }

  private static Incident blocked() {
    return new Incident().in(P, "primary", PhaseCode.BLOCKING_CLIENTS, "blocks clients");
  }

  @ParameterizedTest
  @MethodSource("writeAccess")
  void theDoctorSaysWhetherClientsCanWrite(Incident incident, String sentence) {
    List<ClusterStatus> views = incident.views().reversed();

    assertThat(new WriteAccess(views, views.getFirst().findings()).sentence()).startsWith(sentence);
  }

  /** In strict mode, the last standby stays in the in-sync set. */
  @Test
  void commitsAreNotCalledSafeWhileTheirStandbyCannotConfirmThem() {
    Incident stopped = new Incident().in(S, "none", PhaseCode.POSTGRES_DOWN, "PostgreSQL is down");
    Incident joining = new Incident().change(S, it -> it.ready(false));
    assertThat(joining.seenBy(A).summary().get(1).text()).startsWith("safe");

    assertThat(List.of(stopped, joining.reports(S, notStreaming("Connection timed out"))))
        .extracting(it -> it.seenBy(A).summary().get(1).text())
        .containsOnly("may wait: s must confirm them");
  }

  @Test
  void noLosslessFailoverIsPromisedWhileARoleCommitsAsynchronously() {
    ProblemCode code = ProblemCode.SYNCHRONOUS_COMMIT_OVERRIDDEN;
    SummaryLine line =
        new Incident()
            .reports(P, Finding.warning(code, "is off", "reset it"))
            .seenBy(A)
            .summary()
            .getLast();

    assertThat(line.text()).endsWith("the last commits may be lost");
    assertThat(line.tone()).isEqualTo(Tone.WARNING);
    assertThat(line.code()).contains(code);
  }

  @Test
  void theStatusSaysThatAProblemWithoutARemedyResolvesAutomatically() {
    ClusterStatus view = new Incident().in(P, "none", PhaseCode.DEMOTING, "demoting").seenBy(A);

    assertThat(new StatusTable(view, false).render()).contains("]\n    -> this usually resolves");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          unable to connect to 'fd00:7::13:7627': [111] Connection refused                   | refuses the connection
          unable to get address for 'arbiter': [-2] Name or service not known                | does not resolve
          timeout connecting to 'arbiter:7627'                                               | does not reply
          HTTP request failed with 403 (Forbidden)                                           | s3-secret
          CryptoError: cipher header invalid                                                 | another passphrase
          unable to create path '/var/lib/pgbackrest/archive': [30] Read-only file system    | mount it for writing
          unable to write '/var/lib/pgbackrest/backup/x': [28] No space left on device       | Never delete
          pgbackrest info failed: exit status 29                                             | in this member's log
          """)
  void theAdviceForARepositoryFollowsFromItsError(String error, String advice) {
    assertThat(Remedies.forRepository(error)).contains(advice);
  }
}
