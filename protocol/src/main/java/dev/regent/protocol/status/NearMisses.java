package dev.regent.protocol.status;

/**
 * What a member has measured of its environment in the last 24 hours. A duration is 0 unless it
 * reached 250 ms.
 *
 * @param lateRenewals how often it renewed its lease with less than a quarter of the lease left
 * @param lapses how often its lease expired, whether or not a failover followed
 * @param longestPauseMillis the longest pause of its node
 * @param longestClockJumpMillis the longest forward jump of its wall clock, as after a suspension
 * @param longestRoundTripMillis the longest time that a majority took to acknowledge a heartbeat
 * @param longestFsyncMillis the longest time that a small write took to reach the disk
 */
public record NearMisses(
    long lateRenewals,
    long lapses,
    long longestPauseMillis,
    long longestClockJumpMillis,
    long longestRoundTripMillis,
    long longestFsyncMillis) {}
