package dev.regent.protocol.status;

import java.util.Optional;

/**
 * The WAL that a standby has received but not replayed. A promotion has to replay it first.
 *
 * @param millis how long that will take at the recent rate; 0 for a small amount, and empty if
 *     replay makes no progress
 */
public record ReplayStatus(long bytes, Optional<Long> millis) {}
