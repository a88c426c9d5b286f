package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Keeps clients from creating logical slots during a handover, because the successor might not get
 * a copy in time.
 *
 * <p>PostgreSQL completes a new logical slot only after all running transactions have ended. This
 * class therefore keeps one transaction open until the shutdown. A client that creates a slot
 * meanwhile waits, gets an error at the shutdown, and can create the slot on the new primary.
 */
public final class SlotCreationPause {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** A handover that has not stopped the server this long after its checkpoint was cancelled. */
  private static final Duration GRACE = Duration.ofMinutes(1);

  /** The open transaction holds back vacuum, so PostgreSQL ends it if this node fails to. */
  private static final String LIMIT = "set idle_in_transaction_session_timeout = '1h'";

  private final Sessions sessions;
  private final OwnTransactions ownTransactions;
  private final AtomicReference<@Nullable Session> open = new AtomicReference<>();

  public SlotCreationPause(Sessions sessions, OwnTransactions ownTransactions) {
    this.sessions = sessions;
    this.ownTransactions = ownTransactions;
  }

  /**
   * Begins the pause. A slot that {@code pg_replication_slots} already lists may still complete.
   */
  void begin() throws SQLException, IOException {
    end();
    Session session = sessions.open(TIMEOUT);
    open.set(session);
    session.run(LIMIT);
    ownTransactions.begin(session);
  }

  /** Ends the pause, if there is one. */
  public void end() {
    Session session = open.getAndSet(null);
    if (session != null) {
      session.abort();
    }
  }

  /** Ends the current pause after a grace period, in case the handover is cancelled. */
  public void endLater() {
    Session session = open.get();
    if (session != null) {
      CompletableFuture.delayedExecutor(GRACE.toSeconds(), TimeUnit.SECONDS)
          .execute(
              () -> {
                if (open.compareAndSet(session, null)) {
                  session.abort();
                }
              });
    }
  }
}
