package dev.regent.node.postgres.sql;

import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Runs the node's own write transactions, and passes their transaction IDs to a listener. Code that
 * reads the WAL can then distinguish these writes from the writes of clients.
 */
public final class OwnTransactions {
  private final List<Listener> listeners = new CopyOnWriteArrayList<>();

  /** Receives the ID of a transaction before the transaction writes anything. */
  @FunctionalInterface
  public interface Listener {
    void begun(long transaction) throws IOException;
  }

  public void onBegin(Listener listener) {
    listeners.add(listener);
  }

  /** Begins a transaction and assigns it an ID. The caller ends the transaction. */
  public void begin(Session session) throws SQLException, IOException {
    session.run("begin");
    announce(Long.parseLong(session.text("select pg_current_xact_id()")));
  }

  /** Passes on the ID of a transaction that the caller has begun, and that has not written yet. */
  public void announce(long transaction) throws IOException {
    for (Listener listener : listeners) {
      listener.begun(transaction);
    }
  }

  /** Runs the statements in one transaction. */
  public void run(Session session, List<String> statements) throws SQLException, IOException {
    try {
      begin(session);
      session.run(String.join(";", statements));
      session.run("commit");
    } catch (SQLException e) {
      if (!PersistentSession.hasEnded(e)) {
        session.run("rollback");
      }
      throw e;
    }
  }
}
