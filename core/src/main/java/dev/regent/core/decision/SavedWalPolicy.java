package dev.regent.core.decision;

import dev.regent.core.decision.RejoinPolicy.Mismatch;
import dev.regent.core.decision.state.DecisionContext;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.SnapshotCheck;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Saves a member's extra WAL (WAL that the primary lacks) before its data directory is rewound or
 * replaced (S16). The WAL is not saved if it is certain to contain no acknowledged commit.
 */
final class SavedWalPolicy {
  private SavedWalPolicy() {}

  /**
   * Emits {@code SaveWal} if the extra WAL still has to be saved. Returns whether the data
   * directory may be replaced now, because that WAL has been saved or need not be saved.
   *
   * <p>The WAL has to be saved if it may contain acknowledged commits. Saving it lets the member
   * rejoin without waiting for an operator's decision.
   */
  static boolean ensureWalSaved(
      Optional<Mismatch> mismatch, ClusterState state, DecisionContext context) {
    if (RejoinPolicy.isOfAnotherSystem(context.facts().data(), state)) {
      // Only the history of the directory's own database system shows whether it has extra WAL.
      Optional<ClusterState> former = RejoinPolicy.stateOfFormerSystem(context.facts(), state);
      Optional<Mismatch> earlier =
          former.flatMap(it -> RejoinPolicy.mismatch(context.facts(), it, context.me()));
      return earlier.isEmpty() || ensureWalSaved(earlier, former.orElseThrow(), context);
    }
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

  /**
   * The reason to save the extra WAL; empty if there is none. If it is unknown where the local WAL
   * diverged, every promotion in the history is checked.
   */
  private static Optional<String> reasonToSaveWal(
      Optional<Mismatch> mismatch, ClusterState state, DecisionContext context) {
    Facts.Data data = context.facts().data();
    List<PromotionRecord> history = state.history();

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
        .filter(it -> !located || it.abandons(end))
        .findFirst()
        .map(
            it ->
                "%s was elected after members had restarted, possibly from snapshots"
                    .formatted(it.primary()));
  }
}
