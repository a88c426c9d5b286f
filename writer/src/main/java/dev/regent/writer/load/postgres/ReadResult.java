package dev.regent.writer.load.postgres;

/**
 * The result of one read.
 *
 * @param inRecovery the server's role at the time of this read: true on a standby
 * @param newest the highest id on the server, up to the requested id; 0 if there is none
 * @param rows how many rows exist in the short range that ends at the requested id
 */
public record ReadResult(boolean inRecovery, long newest, long rows) {}
