package dev.regent.node.instance.log;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.postgres.programs.LogLine;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Notices that replay stops at the same WAL record after each reconnection. PostgreSQL logs an
 * invalid record only at the level LOG, because the end of the WAL looks the same. It terminates
 * the WAL receiver, however, only if the record was part of the stream. A client can forge these
 * lines, so they cause a report and no clone. Not thread-safe.
 */
public final class DamagedRecord {
  private static final Pattern INVALID =
      Pattern.compile(
          """
          (incorrect resource manager data checksum|record with (incorrect|invalid)|record length\
          |invalid (record|resource manager ID|magic number|info bits|contrecord|block_id)\
          |unexpected pageaddr|out-of-(sequence|order)|there is no contrecord|contrecord is requested\
          |BKPBLOCK_|BKPIMAGE_|WAL file is from different)""");

  private static final String RECEIVER_ENDED = "terminating walreceiver process";

  /** One or two attempts may fail because of the network or a change of the primary. */
  private static final int ATTEMPTS = 3;

  private String complaint = "";
  private int repetitions;
  private boolean endedReceiver;

  /**
   * Classifies a line of the log. If the server keeps rejecting the same WAL record and ending its
   * WAL receiver, the result is that damage instead of the failure that the line itself reports.
   */
  public Optional<ProcessFailure> recordAndClassify(LogLine line) {
    if (line.isOfServer() && INVALID.matcher(line.message()).lookingAt()) {
      boolean again = line.message().equals(complaint);
      repetitions = again ? repetitions + 1 : 1;
      endedReceiver = again && endedReceiver;
      complaint = line.message();
    } else if (line.isOfServer() && line.message().startsWith(RECEIVER_ENDED)) {
      endedReceiver = true;
    } else {
      // Any other failure, such as a lost connection, explains the end of the WAL.
      line.failure().ifPresent(other -> repetitions = 0);
      return line.failure();
    }
    return endedReceiver && repetitions >= ATTEMPTS ? Optional.of(damage()) : line.failure();
  }

  private ProcessFailure damage() {
    return new ProcessFailure(
        ("replay stops at the same damaged WAL record after each reconnection (%s). The primary's"
                + " disk may be faulty: check it, run regent reinit for this member, and take a new backup if you archive WAL")
            .formatted(complaint),
        false,
        false);
  }
}
