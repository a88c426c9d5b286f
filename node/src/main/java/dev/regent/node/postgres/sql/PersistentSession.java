package dev.regent.node.postgres.sql;

import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/** A session that stays open between queries. If it has ended, a new one is opened. */
public final class PersistentSession {
  private final Sessions sessions;
  private final Duration timeout;
  private final ReentrantLock lock = new ReentrantLock();
  private volatile @Nullable Session session;

  public PersistentSession(Sessions sessions, Duration timeout) {
    this.sessions = sessions;
    this.timeout = timeout;
  }

  /**
   * A unit of work that uses a session. It is repeated in a new session if the old session has
   * ended.
   */
  public interface Use<T> {
    T of(Session session) throws SQLException;
  }

  public <T> T ask(String sql, Session.Reader<T> reader)
      throws SQLException, IOException, InterruptedException {
    return use(open -> open.ask(sql, reader));
  }

  /** Returns the first column of the first row, or an empty string for NULL or no rows. */
  public String text(String sql) throws SQLException, IOException, InterruptedException {
    return use(open -> open.text(sql));
  }

  /** Returns all rows, with an empty string for each NULL. */
  public List<List<String>> rows(String sql)
      throws SQLException, IOException, InterruptedException {
    return use(open -> open.rows(sql));
  }

  public boolean isTrue(String sql) throws SQLException, IOException, InterruptedException {
    return use(open -> open.isTrue(sql));
  }

  /** Runs a frequent query as a prepared statement, so that the server plans it only once. */
  public <T> T poll(String sql, Session.Reader<T> reader)
      throws SQLException, IOException, InterruptedException {
    return use(open -> open.poll(sql, reader));
  }

  /**
   * Runs a statement, which must be idempotent: it is retried in a new session if the old session
   * has ended.
   */
  public void run(String sql) throws SQLException, IOException, InterruptedException {
    use(
        open -> {
          open.run(sql);
          return true;
        });
  }

  /** Runs several queries in a row. */
  public <T> T use(Use<T> use) throws SQLException, IOException, InterruptedException {
    lock.lockInterruptibly();
    try {
      Session current = session;
      if (current != null) {
        try {
          return use.of(current);
        } catch (SQLException e) {
          drop();
          if (!hasEnded(e)) {
            throw e;
          }
        }
      }
      Session fresh = sessions.open(timeout);
      session = fresh;
      try {
        return use.of(fresh);
      } catch (SQLException e) {
        drop();
        throw e;
      }
    } finally {
      lock.unlock();
    }
  }

  /**
   * Whether the failure only means that the session has ended, because it was terminated or
   * belonged to an earlier server.
   */
  public static boolean hasEnded(SQLException failure) {
    String state = failure.getSQLState();
    return state != null && (state.startsWith("08") || state.startsWith("57P"));
  }

  /** Closes the session unless it is in use. The next query opens a new one. */
  public void closeIfIdle() {
    if (lock.tryLock()) {
      try {
        drop();
      } finally {
        lock.unlock();
      }
    }
  }

  /**
   * Closes the session. Any thread may call this. A running query fails, and the next query opens a
   * new session.
   */
  public void drop() {
    Session current = session;
    session = null;
    if (current != null) {
      current.abort();
    }
  }
}
