package dev.regent.node.addon.backup.catalog;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The last timestamps in the records of one WAL segment. A transaction end is a commit, a {@code
 * PREPARE TRANSACTION} or a {@code ROLLBACK PREPARED}.
 *
 * @param promotions the time of each promotion, by the timeline that it started
 * @param lastCommit the time of the last commit
 * @param lastTime the time of the last transaction end, promotion or restore point
 * @param lastEnd the last transaction end, with the position of the record that completes it
 * @param head the first bytes in this segment of a record that began in the previous segment, in
 *     hexadecimal; empty if there is no such record
 * @param tail the record that continues in the next segment
 */
public record SegmentSummary(
    Map<Integer, Instant> promotions,
    Optional<Instant> lastCommit,
    Optional<Instant> lastTime,
    Optional<Stamp> lastEnd,
    String head,
    Optional<Tail> tail) {

  /** The position of a record, and its first bytes in hexadecimal. */
  record Tail(Lsn position, String bytes) {}
}
