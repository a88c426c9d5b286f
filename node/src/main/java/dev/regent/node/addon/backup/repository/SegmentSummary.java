package dev.regent.node.addon.backup.repository;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;

/**
 * The timestamps in the records of one WAL segment.
 *
 * @param promotions the time of each promotion, by the timeline that it started
 * @param lastCommit the latest time of a commit
 * @param lastTime the latest time of a commit, a promotion or a restore point
 * @param lastRecord the position of the last record that ends in this segment
 * @param head the first bytes in this segment of a record that began in the previous segment, in
 *     hexadecimal; empty if there is no such record
 * @param tail the first bytes of a record that continues in the next segment, in hexadecimal; empty
 *     if there is no such record
 */
record SegmentSummary(
    Map<Integer, Instant> promotions,
    Optional<Instant> lastCommit,
    Optional<Instant> lastTime,
    Optional<Lsn> lastRecord,
    String head,
    String tail) {}
