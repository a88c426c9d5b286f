package dev.regent.node.postgres.sql;

import java.sql.SQLException;

/**
 * Writes a few bytes of WAL without changing data. They are on the local disk when this returns.
 * Needs no table, which could be locked or dropped.
 */
public final class WalWrite {
  /**
   * Like a write by a client, this statement consumes a transaction ID. Versions before 17 need it
   * for every flush, because they cannot flush a non-transactional message.
   */
  private static final String COMMITTED = "select pg_logical_emit_message(true, 'regent', '')";

  private static final String FLUSHED = "select pg_logical_emit_message(false, 'regent', '', true)";

  /** The first version that can flush a non-transactional message. */
  private static final int FLUSH_OPTION_SINCE = 17;

  private WalWrite() {}

  /** Blocks until the WAL is flushed. Always returns true, to fit {@link PersistentSession.Use}. */
  public static boolean flush(Session session) throws SQLException {
    session.run(session.majorVersion() >= FLUSH_OPTION_SINCE ? FLUSHED : COMMITTED);
    return true;
  }

  /**
   * Blocks until the synchronous standbys have flushed this write, and thus all earlier WAL. Later
   * commits of the session wait for them too.
   */
  public static void replicate(Session session) throws SQLException {
    session.run("set synchronous_commit = on");
    session.run(COMMITTED);
  }
}
