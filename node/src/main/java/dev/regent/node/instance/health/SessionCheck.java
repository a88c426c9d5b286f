package dev.regent.node.instance.health;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Timings;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Uses an open session to check whether the server answers and, on a primary, whether WAL can be
 * written to disk. While a query is unanswered, no further query is sent, because it would only
 * wait for the same disk.
 */
final class SessionCheck {
  /** How often this check writes WAL itself if the server is idle. */
  private static final Duration WRITE_INTERVAL = Duration.ofSeconds(5);

  /** After this time an unanswered query is abandoned, and its session closed. */
  private static final Duration TIMEOUT = Duration.ofMinutes(1);

  private static final String WAL =
      """
      select
        case when not pg_is_in_recovery() then pg_current_wal_flush_lsn() end,
        case when not pg_is_in_recovery() then pg_current_wal_insert_lsn() end
      """;

  private final PersistentSession session;
  private @Nullable CompletableFuture<Boolean> unanswered;

  /** The flushed LSN at the last query; zero if unknown. */
  private volatile Lsn flushed = Lsn.ZERO;

  /** This deadline is renewed whenever WAL is known to have reached the disk. */
  private final Deadline nextWrite = Deadline.expired(WRITE_INTERVAL);

  SessionCheck(Sessions sessions) {
    this.session = new PersistentSession(sessions, TIMEOUT);
  }

  /** The end of the inserted WAL and of the WAL on disk; both zero in recovery. */
  private record Wal(Lsn flushed, Lsn inserted) {
    static Wal read(ResultSet rows) throws SQLException {
      rows.next();
      return new Wal(lsn(rows.getString(1)), lsn(rows.getString(2)));
    }

    private static Lsn lsn(@Nullable String text) {
      return text == null ? Lsn.ZERO : Lsn.parse(text);
    }
  }

  /**
   * Whether the session answers before the deadline. If the query of an earlier call is still
   * unanswered, this method returns false without waiting again.
   *
   * @throws PostgresException with the server's reason if it refuses a session
   */
  boolean probe(Duration deadline) throws InterruptedException {
    boolean old = unanswered != null;
    CompletableFuture<Boolean> question =
        unanswered == null ? Calls.repeat("health check query", TIMEOUT, this::ask) : unanswered;
    unanswered = question;
    try {
      boolean answered = question.get(old ? 0 : deadline.toMillis(), TimeUnit.MILLISECONDS);
      unanswered = null;
      return answered;
    } catch (TimeoutException e) {
      return false;
    } catch (ExecutionException e) {
      unanswered = null;
      // An earlier query failed. That says nothing about the server's current state, so ask again.
      if (old) {
        return probe(deadline);
      }
      throw e.getCause() instanceof PostgresException known
          ? known
          : new PostgresException("the health check query could not be run", e);
    }
  }

  /** Closes the session, even while it is being opened. */
  void close() {
    session.drop();
    if (unanswered != null) {
      var unused = unanswered.whenComplete((answer, failure) -> session.drop());
      unanswered = null;
    }
  }

  private boolean ask() throws SQLException, IOException, InterruptedException {
    Wal wal = session.poll(WAL, Wal::read);
    Lsn before = flushed;
    boolean known = !before.equals(Lsn.ZERO);
    boolean due = !known || nextWrite.hasPassed();
    boolean hasUnflushedWal = wal.inserted().isAfter(wal.flushed());
    if (known && wal.flushed().isAfter(before)) {
      nextWrite.renew();
    } else if (!wal.inserted().equals(Lsn.ZERO) && (due || hasUnflushedWal)) {
      long begin = System.nanoTime();
      session.use(WalWrite::flush);
      Timings.syncedSince(begin);
      nextWrite.renew();
    }
    flushed = wal.flushed();
    return true;
  }
}
