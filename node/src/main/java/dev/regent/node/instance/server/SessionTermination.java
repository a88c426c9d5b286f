package dev.regent.node.instance.server;

import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.instance.process.ProcessTitles.Kind;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Ends all client sessions after a reload that blocks new ones. Recognizes them by their process
 * titles. Sessions of this node, of replication and of a rewind are kept.
 *
 * @param processes the processes that existed before the reload and may be client sessions. Newer
 *     processes use the new {@code pg_hba.conf}, which rejects clients
 */
record SessionTermination(List<ProcessHandle> processes, ProcessTitles titles) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /**
   * How long a process that has not set its title yet may take to finish its login before it is
   * terminated. The process may turn out to be another member's session, which should be kept.
   */
  private static final Duration GRACE = Duration.ofMillis(30);

  /**
   * Returns when no client session is left, including those that have not authenticated yet. Checks
   * twice, because a process may be changing its title.
   */
  void run() throws Exception {
    Deadline grace = Deadline.after(GRACE);
    int[] silent = {0};
    boolean gone =
        Deadline.after(TIMEOUT)
            .await(
                POLL_INTERVAL,
                () -> {
                  silent[0] = noneIsLeft(!grace.hasPassed()) ? silent[0] + 1 : 0;
                  return silent[0] == 2;
                });
    if (!gone) {
      throw new PostgresException(
          "client sessions have not ended within " + TIMEOUT.toSeconds() + " s");
    }
  }

  /**
   * Sends SIGTERM, which also works during authentication, and resumes suspended processes so that
   * they receive it. SIGKILL would crash the whole server. Returns whether no session is left.
   */
  private boolean noneIsLeft(boolean graceful) throws IOException, InterruptedException {
    boolean none = true;
    for (ProcessHandle process : processes) {
      String title = Processes.title(process).orElse("");
      Kind kind = titles.kindOf(title);
      boolean isNameless = !title.isEmpty() && kind == Kind.UNTITLED;
      // A client's WAL sender is terminated too, because it could send WAL that no standby has
      // confirmed yet (S9).
      boolean isClient = kind == Kind.CLIENT || kind == Kind.CLIENT_WAL_SENDER;
      if (isClient || (isNameless && !graceful)) {
        process.destroy();
        if (Processes.isStopped(process.pid())) {
          Processes.signal("CONT", process.pid());
        }
      }
      none &= !isClient && !isNameless;
    }
    return none;
  }
}
