package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Deadline;
import java.time.Duration;
import java.util.List;

/**
 * Closes this node's own sessions before a shutdown. That shortens the shutdown, during which
 * clients are waiting.
 *
 * @param endings one action per session, which closes it unless it is in use
 */
public record OwnSessions(Sessions sessions, Postmaster postmaster, List<Runnable> endings) {
  /** If no shutdown follows, sessions may be opened again after this time. */
  private static final Duration LOGIN_PAUSE = Duration.ofMillis(500);

  private static final Duration LIMIT = LOGIN_PAUSE.dividedBy(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** Closes idle sessions and waits briefly for their backends to exit. */
  public void end() throws Exception {
    sessions.pauseLogins(LOGIN_PAUSE);
    Deadline.after(LIMIT)
        .await(
            POLL_INTERVAL,
            () -> {
              endings.forEach(Runnable::run);
              return !postmaster.hasChildTitled(ProcessTitles.NODE_SESSION);
            });
  }
}
