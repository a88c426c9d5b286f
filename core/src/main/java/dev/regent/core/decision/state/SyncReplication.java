package dev.regent.core.decision.state;

import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Optional;

/**
 * PostgreSQL's {@code synchronous_standby_names}, and the progress of the standbys.
 *
 * @param syncStandbys the list that was last known to be in force
 * @param pending the list that is being set. Until PostgreSQL confirms the change, either the old
 *     or the new list may be in force
 * @param effectiveAfter an LSN after which all commits are known to wait for {@code syncStandbys};
 *     empty until this primary has set the list
 * @param again when to retry a change that failed. The failed change may still have taken effect
 */
@RecordBuilder
public record SyncReplication(
    InSyncSet syncStandbys,
    Optional<InSyncSet> pending,
    Optional<Lsn> effectiveAfter,
    Optional<Moment> again,
    Standbys standbys)
    implements SyncReplicationBuilder.With {

  /** Returns the initial state for a new primary, whose in-sync standbys have not connected yet. */
  public static SyncReplication unknown(InSyncSet list, Rules rules, Moment now) {
    return new SyncReplication(
        list,
        Optional.empty(),
        Optional.empty(),
        Optional.empty(),
        Standbys.expecting(list.copies(), rules, now));
  }

  public SyncReplication requesting(InSyncSet list) {
    return withPending(Optional.of(list)).withAgain(Optional.empty());
  }

  public SyncReplication applied(InSyncSet list, Lsn after) {
    return new SyncReplication(
        list, Optional.empty(), Optional.of(after), Optional.empty(), standbys);
  }

  public SyncReplication withRetryAt(Moment then) {
    return withAgain(Optional.of(then));
  }
}
