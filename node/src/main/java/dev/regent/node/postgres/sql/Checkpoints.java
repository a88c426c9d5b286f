package dev.regent.node.postgres.sql;

import dev.regent.node.postgres.values.Upstream;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;

/**
 * Runs checkpoints before a shutdown, so that clients wait only briefly for the shutdown
 * checkpoint. Each checkpoint writes only what changed during the previous one, so they get
 * shorter.
 */
public record Checkpoints(Sessions sessions) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final Duration REMOTE_TIMEOUT = Duration.ofMinutes(15);

  /** A checkpoint that takes less than this leaves little to write. */
  private static final Duration SHORT = Duration.ofMillis(100);

  /**
   * Repeats checkpoints until one takes at most 100 ms, or until they stop getting much shorter,
   * which means that one takes at least half as long as the previous one.
   */
  public void run() throws SQLException, IOException {
    try (Session session = sessions.open(TIMEOUT)) {
      session.timeout(Duration.ZERO); // No timeout.
      long last = Long.MAX_VALUE;
      long took = checkpoint(session);
      while (took > SHORT.toNanos() && took < last / 2) {
        last = took;
        took = checkpoint(session);
      }
    }
  }

  /** Runs a checkpoint on another member, after which its standbys can make a restartpoint. */
  public void runOn(Upstream primary) throws SQLException, IOException {
    try (Session remote = sessions.rewind(primary, Sessions.APPLICATION_NAME, REMOTE_TIMEOUT)) {
      remote.run("checkpoint");
    }
  }

  private static long checkpoint(Session session) throws SQLException {
    long begun = System.nanoTime();
    session.run("checkpoint");
    return System.nanoTime() - begun;
  }
}
