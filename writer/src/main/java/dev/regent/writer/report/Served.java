package dev.regent.writer.report;

/**
 * One successful read.
 *
 * @param inRecovery the server's role: true on a standby
 * @param rows how many rows the read counted
 * @param behind the newest id acknowledged when the read was sent, minus the newest id that it
 *     found
 * @param nanos {@link System#nanoTime} when the response arrived
 */
public record Served(
    String host, boolean inRecovery, long rows, long behind, long atMillis, long nanos) {}
