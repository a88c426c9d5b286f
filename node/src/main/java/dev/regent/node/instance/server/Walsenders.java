package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Finds and terminates WAL senders, which can delay a shutdown. They are identified by process
 * titles and the last known replication state, because a new query would take too long while
 * clients wait.
 *
 * @param lastSeen returns the process that last streamed to the standby with this application name
 */
public record Walsenders(
    Postmaster postmaster, Function<String, Optional<ProcessHandle>> lastSeen) {

  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** The WAL sender of this standby. */
  Optional<ProcessHandle> of(Copy standby) {
    return lastSeen
        .apply(standby.applicationName())
        .filter(child -> Processes.hasTitle(child, ProcessTitles.ANY_WAL_SENDER));
  }

  /** Ends the WAL senders of clients, because the shutdown would wait for them. */
  void endClients() {
    postmaster.childrenTitled(ProcessTitles.REMOTE_CONSUMER).forEach(ProcessHandle::destroy);
  }

  /**
   * Ends all current WAL senders, so that new ones replace them. Returns when none of the old ones
   * is left.
   */
  public void replace() throws Exception {
    List<ProcessHandle> old = postmaster.childrenTitled(ProcessTitles.ANY_WAL_SENDER).toList();
    old.forEach(ProcessHandle::destroy);
    if (!Deadline.after(TIMEOUT)
        .await(POLL_INTERVAL, () -> old.stream().noneMatch(ProcessHandle::isAlive))) {
      throw new PostgresException(
          "WAL senders with the old synchronous_standby_names did not exit after SIGTERM");
    }
  }
}
