package dev.regent.node.addon.backup.repository;

import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.Optional;

/**
 * How to restore the database as of a given time.
 *
 * @param timeline the timeline that was current at that time
 * @param history the timelines that recovery follows. The history may end with a timeline later
 *     than {@code timeline}, because the last records of {@code timeline} may be archived only in
 *     the first segment of that later timeline
 * @param lastRecord the record after which recovery stops. It is present only if the archive has no
 *     commit after the target time. PostgreSQL recognizes a time target only when it reads a later
 *     commit, so recovery then needs an LSN as its target
 * @param lastCommit the time of the last commit up to {@code lastRecord}; empty if there is no such
 *     commit or no {@code lastRecord}
 * @param segments the maximum number of WAL segments to replay
 */
public record RestorePlan(
    Backup backup,
    Instant time,
    int timeline,
    TimelineHistory history,
    Optional<Lsn> lastRecord,
    Optional<Instant> lastCommit,
    long segments,
    int segmentSize) {}
