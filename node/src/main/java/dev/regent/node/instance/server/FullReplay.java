package dev.regent.node.instance.server;

import dev.regent.core.values.FetchedWal;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.wal.WalFetch;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Makes a server in recovery fetch and replay all WAL that the archive and other members have,
 * before the server may become the primary (S18).
 */
public record FullReplay(
    WalFetch fetch, ServerWatch server, Postmaster postmaster, PersistentSession session) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  /**
   * If the node cannot log in to query the replay position, replay counts as complete after it has
   * been idle for this long.
   */
  private static final Duration IDLE = Duration.ofSeconds(10);

  /**
   * Fetches the WAL and waits for its replay. The wait is necessary, because a server that is being
   * promoted neither looks for a newer timeline nor reopens a segment that was replaced.
   *
   * @param end the end of the local WAL; the server must have been detached
   */
  public FetchedWal run(Position end, List<Upstream> members, BooleanSupplier wanted)
      throws Exception {
    FetchedWal result = fetch.run(end, members, wanted);
    if (!result.end().isAfter(end)) {
      return result;
    }
    Position fetched = server.end();
    server.replay().begin();
    Deadline.none()
        .await(
            POLL_INTERVAL,
            () ->
                !wanted.getAsBoolean()
                    || !postmaster.runs()
                    || hasReplayed(fetched.lsn())
                    || server.replay().idleFor().compareTo(IDLE) >= 0);
    return result.endingAt(fetched);
  }

  private boolean hasReplayed(Lsn end) throws InterruptedException {
    try {
      String query = "select pg_last_wal_replay_lsn() >= '%s'".formatted(end);
      return session.isTrue(query);
    } catch (SQLException | IOException | PostgresException e) {
      return false;
    }
  }
}
