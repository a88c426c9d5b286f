package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The timestamps in the records of one WAL segment, up to a target time. A transaction end is a
 * commit, a {@code PREPARE TRANSACTION} or a {@code ROLLBACK PREPARED}.
 *
 * @param promotions the time of each promotion, by the timeline that it started
 * @param lastCommit the latest time of a commit
 * @param lastTime the latest time of a transaction end, a promotion or a restore point
 * @param lastEnd the position of the last record that completes a transaction end
 * @param passesTarget whether the summary stops at a transaction end after the target time
 * @param head the first bytes in this segment of a record that began in the previous segment, in
 *     hexadecimal; empty if there is no such record
 * @param tail the record that continues in the next segment
 */
public record SegmentSummary(
    Map<Integer, Instant> promotions,
    Optional<Instant> lastCommit,
    Optional<Instant> lastTime,
    Optional<Lsn> lastEnd,
    boolean passesTarget,
    String head,
    Optional<Tail> tail) {

  /** The position of a record, and its first bytes in hexadecimal. */
  record Tail(Lsn position, String bytes) {}
}
