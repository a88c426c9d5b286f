package dev.regent.node.core.decision;

import dev.regent.node.core.decision.RejoinPolicy.Mismatch;
import dev.regent.node.core.decision.state.DecisionContext;
import dev.regent.node.core.decision.state.Effect;
import dev.regent.node.core.decision.state.Facts;
import dev.regent.node.core.decision.state.SnapshotCheck;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Saves a member's extra WAL before its data is replaced, unless no commit in it can have been
 * acknowledged (S16).
 */
final class SavedWalPolicy {
  private SavedWalPolicy() {}

  /**
   * Whether the data may be replaced now, as far as its extra WAL is concerned. If a failover
   * neither proves that this WAL was unacknowledged nor shows the opposite, the WAL is saved first,
   * so that the member can rejoin without an operator.
   */
  static boolean isWalSafe(
      Optional<Mismatch> mismatch, ClusterState state, DecisionContext context) {
    SnapshotCheck check = context.facts().snapshotCheck();
    Optional<Position> end = Optional.of(context.facts().data().position());
    Optional<String> reason = reasonToSaveWal(mismatch, state, context);
    if (reason.isEmpty() || (!check.busy() && check.saved().equals(end))) {
      return true;
    }
    if (check.mayWork(context.now())) {
      context
          .emit(new Effect.SaveWal(state.history(), reason.get()))
          .recordSnapshotCheck(check.working(end));
    }
    return false;
  }

  /** If it is not known where the local WAL branches off, every recorded promotion counts. */
  private static Optional<String> reasonToSaveWal(
      Optional<Mismatch> mismatch, ClusterState state, DecisionContext context) {
    Facts.Data data = context.facts().data();
    List<PromotionRecord> history = state.history();
    if (RejoinPolicy.isOfAnotherSystem(data, state)) {
      return Optional.empty();
    }
    if (context.rules().commits().asynchronous()) {
      return Optional.of("commits do not wait for a standby (synchronous_commit is off or local)");
    }
    boolean located = mismatch.filter(Mismatch::rewindable).isPresent();
    Position end = data.position();
    return IntStream.range(0, history.size())
        .filter(
            index ->
                history.get(index).unverified()
                    || (mismatch.isPresent()
                        && !located
                        && KeptDataPolicy.isReelection(history, index)))
        .mapToObj(history::get)
        .filter(
            it -> !located || (it.timeline() > end.timeline() && end.lsn().isAfter(it.switchLsn())))
        .findFirst()
        .map(
            it ->
                "%s was elected after members had restarted, possibly from snapshots"
                    .formatted(it.primary()));
  }
}
