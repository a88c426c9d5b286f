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
 * @param head if a record continues from the previous segment, the first bytes of its part in this
 *     segment, in hexadecimal
 * @param tail if a record continues in the next segment, its first bytes, in hexadecimal
 */
record SegmentSummary(
    Map<Integer, Instant> promotions,
    Optional<Instant> lastCommit,
    Optional<Instant> lastTime,
    Optional<Lsn> lastRecord,
    String head,
    String tail) {}
