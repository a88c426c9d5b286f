package dev.regent.node.observation.status;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.CopyRow;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.LegacyText;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import java.util.List;
import java.util.Optional;

/** Sample cluster statuses, one for each message of the {@link Diagnosis}. */
final class Situation {
  private static final String M = "pg-master";
  private static final String S = "pg-slave";
  private static final String A = "arbiter";
  private static final String C = "pg-slave-new";
  private static final int LONG = 20;
  private static final int GONE = 90;
  private static final MemberRow LEFT =
      MemberRowBuilder.from(standby(S, "has no primary to follow")).ready(false).build();

  static final List<ClusterStatus> ALL =
      List.of(
          by(A, three(silent(primary(M), 1), LEFT, arbiter(A))),
          by(A, three(silent(primary(M), LONG), LEFT, arbiter(A))),
          by(A, three(silent(primary(M), LONG), silent(standby(S), LONG), arbiter(A))),
          by(A, three(silent(primary(M), LONG), standby(S), arbiter(A))),
          by(S, three(silent(primary(M), GONE), LEFT, silent(arbiter(A), GONE))),
          three(
              blocked("blocks clients: waits for a standby to confirm"),
              silent(standby(S), LONG),
              arbiter(A)),
          by(A, paused(silent(primary(M), LONG), LEFT, arbiter(A))),
          by(
              A,
              status(
                  M, List.of(), 0, List.of(M, S, A), silent(primary(M), LONG), LEFT, arbiter(A))),
          without(
              MemberRowBuilder.from(phase(silent(primary(M), 0), "PostgreSQL starts"))
                  .reachable(true)
                  .trouble(Optional.of("PostgreSQL does not start: could not bind IPv4 address"))
                  .build()),
          without(
              MemberRowBuilder.from(phase(silent(primary(M), 0), "no data yet"))
                  .reachable(true)
                  .trouble(Optional.of("cannot create the cluster's database: disk quota exceeded"))
                  .build()),
          new ClusterStatus(
              "regent",
              A,
              1000,
              Optional.empty(),
              List.of(silent(primary(M), LONG), arbiter(A)),
              List.of(),
              List.of(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty(),
              Optional.empty()),
          three(
              phase(
                  primary(M), "lets clients in, but PostgreSQL does not answer: no answer for 3 s"),
              standby(S),
              arbiter(A)),
          three(
              MemberRowBuilder.from(primary(M)).synchronousCommit(Optional.of("off")).build(),
              standby(S),
              arbiter(A)),
          paused(primary(M), standby(S), arbiter(A)),
          status(
              M,
              List.of(),
              0,
              List.of(M, S, A),
              primary(M),
              standby(S, "following pg-master"),
              arbiter(A)),
          status(
              C,
              List.of(),
              0,
              List.of(C),
              MemberRowBuilder.from(primary(C)).site("b").build(),
              standby(M, "following pg-slave-new"),
              standby(S, "following pg-slave-new"),
              arbiter(A)),
          three(
              primary(M),
              standby(S),
              MemberRowBuilder.from(standby(C, "following pg-master"))
                  .site("b")
                  .lagBytes(Optional.of(1L << 30))
                  .build(),
              arbiter(A)),
          three(primary(M), silent(standby(S), LONG), arbiter(A)),
          three(primary(M), standby(S), silent(arbiter(A), 2)),
          trouble("disk almost full: 60 MB are free in /var/lib/regent"),
          trouble("PostgreSQL does not start: could not bind IPv4 address"),
          trouble("cannot be cloned: no space left on device"),
          trouble("receives no WAL from the primary: password authentication failed"),
          trouble("cannot write: Input/output error"));

  private Situation() {}

  private static ClusterStatus three(MemberRow... rows) {
    return status(M, List.of(S), 1, List.of(M, S, A), rows);
  }

  private static ClusterStatus by(String member, ClusterStatus status) {
    return ClusterStatusBuilder.from(status).answeredBy(member).build();
  }

  private static ClusterStatus paused(MemberRow... rows) {
    ClusterStatus status = three(rows);
    RecordedState now = status.clusterState().orElseThrow();
    RecordedState paused =
        new RecordedState(
            now.epoch(),
            now.revision(),
            now.primary(),
            now.primaryCopy(),
            now.inSync(),
            now.witnesses(),
            now.acks(),
            now.systemId(),
            now.timeline(),
            true,
            now.members(),
            now.formerData(),
            now.restored());
    return ClusterStatusBuilder.from(status).clusterState(Optional.of(paused)).build();
  }

  /** Returns a new cluster whose first member cannot create the database. */
  private static ClusterStatus without(MemberRow first) {
    return status(M, List.of(), 0, List.of(M, S, A), first, standby(S, "no data yet"), arbiter(A));
  }

  private static ClusterStatus trouble(String sentence) {
    MemberRow standby =
        MemberRowBuilder.from(standby(S)).ready(false).trouble(Optional.of(sentence)).build();
    return status(M, List.of(), 0, List.of(M, S, A), primary(M), standby, arbiter(A));
  }

  private static MemberRow blocked(String phase) {
    return MemberRowBuilder.from(phase(primary(M), phase)).ready(false).build();
  }

  private static MemberRow phase(MemberRow row, String phase) {
    return MemberRowBuilder.from(row).phase(phase).phaseCode(LegacyText.phaseCode(phase)).build();
  }

  static ClusterStatus status(
      String primary, List<String> inSync, int acks, List<String> voters, MemberRow... rows) {
    RecordedState state =
        new RecordedState(
            2,
            1,
            primary,
            Optional.empty(),
            inSync.stream().map(member -> new CopyRow(member, "copy")).toList(),
            voters,
            acks,
            Optional.empty(),
            2,
            false,
            "as configured",
            List.of(),
            false);
    List<MemberRow> members =
        List.of(rows).stream()
            .map(row -> MemberRowBuilder.from(row).inSync(inSync.contains(row.member())).build())
            .toList();
    return new ClusterStatus(
        "regent",
        primary,
        1000,
        Optional.of(state),
        members,
        List.of(),
        List.of(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Optional.empty());
  }

  static MemberRow primary(String name) {
    return MemberRowBuilder.from(row(name, "primary", "accepts clients"))
        .copy(Optional.of("copy"))
        .postgresPort(Optional.of(5432))
        .synchronousCommit(Optional.of("on"))
        .build();
  }

  static MemberRow standby(String name) {
    return standby(name, "following pg-master");
  }

  static MemberRow standby(String name, String phase) {
    return MemberRowBuilder.from(row(name, "standby", phase))
        .copy(Optional.of("copy"))
        .postgresPort(Optional.of(5432))
        .lagBytes(Optional.of(0L))
        .build();
  }

  static MemberRow arbiter(String name) {
    return row(name, "arbiter", "voting");
  }

  /** Returns the member's row after it has been unreachable for this many seconds. */
  static MemberRow silent(MemberRow row, int seconds) {
    return MemberRowBuilder.builder()
        .member(row.member())
        .role(row.role().equals("arbiter") ? "arbiter" : "none")
        .phase("no answer")
        .postgresPort(row.postgresPort())
        .silentMillis(Optional.of(seconds * 1000L))
        .build();
  }

  private static MemberRow row(String name, String role, String phase) {
    return MemberRowBuilder.builder()
        .member(name)
        .role(role)
        .phase(phase)
        .reachable(true)
        .ready(true)
        .build();
  }
}
