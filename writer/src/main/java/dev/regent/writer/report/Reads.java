package dev.regent.writer.report;

import java.util.List;

/**
 * The reads of a run.
 *
 * @param failed the reads that got an error; failed connection attempts do not count
 * @param hosts one entry per host and role
 * @param outages the periods without any read
 * @param faults how many times readers were without a server
 * @param listed the longest faults in chronological order
 */
public record Reads(
    int readers,
    long failed,
    List<HostReads> hosts,
    Outages outages,
    long faults,
    List<ReadFault> listed) {
  long served() {
    return served(true) + served(false);
  }

  /** Returns the reads served by standbys if {@code inRecovery}, otherwise by a primary. */
  long served(boolean inRecovery) {
    return hosts.stream()
        .filter(host -> host.inRecovery() == inRecovery)
        .mapToLong(HostReads::reads)
        .sum();
  }

  /** Returns the maximum number of rows by which a read lagged behind the acknowledged rows. */
  long behind() {
    return hosts.stream().mapToLong(HostReads::behind).max().orElse(0);
  }
}
