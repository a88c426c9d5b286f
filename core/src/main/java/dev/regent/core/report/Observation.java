package dev.regent.core.report;

import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.Phase.HandingOver;
import dev.regent.core.decision.state.Phase.HandoverStep;
import dev.regent.core.decision.state.Phase.PromotionStep;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Standbys;
import dev.regent.core.decision.state.State;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.values.MemberId;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * A snapshot of a member for health checks and metrics. No failover decision depends on it.
 *
 * @param running whether the member's PostgreSQL is running and responding
 * @param readable whether a standby accepts read-only clients
 * @param receiving whether the member is receiving WAL
 * @param inSync whether the cluster state lists the member's data directory in the in-sync set
 * @param skipsReplay whether the primary has suspended {@code remote_apply}, because replay lags
 * @param lag a standby's replication lag; empty while it receives no WAL
 * @param answering the witnesses that acknowledge this primary's heartbeats
 * @param lateSeconds for each standby of this primary, how long WAL has been waiting for its
 *     confirmation
 */
public record Observation(
    MemberStatus status,
    boolean running,
    boolean readable,
    boolean receiving,
    boolean inSync,
    boolean skipsReplay,
    Optional<Lag> lag,
    Set<MemberId> answering,
    Map<MemberId, Double> lateSeconds) {

  /**
   * Replication lag in bytes of WAL.
   *
   * @param unreceived WAL that this standby has not received
   * @param unreplayed WAL that this standby has not replayed, so its queries do not see those
   *     changes yet
   */
  public record Lag(long unreceived, long unreplayed) {}

  /** Takes a snapshot of a member in this state. */
  public static Observation of(Rules rules, State state, Moment now) {
    Facts facts = state.facts();
    Facts.Data data = facts.data();
    return new Observation(
        StatusBuilder.of(rules, state, now),
        isUp(state.phase()) && facts.health().since().isEmpty() && !StatusBuilder.hasFault(state),
        data.readersAdmitted(),
        data.receiving(),
        facts.isNamed(),
        facts.witnesses().skipsReplay(),
        data.source()
            .filter(source -> data.receiving())
            .map(source -> source.end().lsn())
            .map(
                end ->
                    new Lag(
                        end.bytesAfter(data.position().lsn()), end.bytesAfter(data.replayed()))),
        facts.heard().answering(),
        state.phase() instanceof Phase.Primary primary
            ? lateSeconds(primary.replication().standbys(), now)
            : Map.of());
  }

  private static Map<MemberId, Double> lateSeconds(Standbys standbys, Moment now) {
    Map<MemberId, Double> late = new HashMap<>();
    standbys
        .standbys()
        .forEach(
            (copy, standby) -> {
              if (standby.streaming()) {
                late.put(
                    copy.member(),
                    standby.lateSince().map(at -> now.since(at).toNanos() / 1e9).orElse(0.0));
              }
            });
    return late;
  }

  /** Whether PostgreSQL is expected to answer in this phase. */
  static boolean isUp(Phase phase) {
    return switch (phase) {
      case Phase.InRecovery standby -> standby.isRunning();
      case Phase.Promoting promoting ->
          promoting.step().compareTo(PromotionStep.SETTING_SYNC_STANDBYS) >= 0;
      case Phase.Primary primary -> true;
      case HandingOver handing -> handing.step() == HandoverStep.CHECKPOINTING;
      case Phase.WithoutServer other -> false;
    };
  }

  /** Whether this member is the primary, holds a valid lease and accepts clients. */
  public boolean serves() {
    return status.role().equals("primary")
        && status.ready()
        && status.fence().open()
        && status.leaseLeftMillis() > 0;
  }

  /** Whether this member is a standby that accepts read-only clients. */
  public boolean servesReaders() {
    return status.role().equals("standby") && running && readable;
  }
}
