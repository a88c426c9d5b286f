package dev.regent.node.postgres.sql;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;

/** The sessions of one long task, which can be cancelled from any thread. */
public final class Interruptible {
  private final Set<Session> open = ConcurrentHashMap.newKeySet();

  /** Registers a session. Closes it at once if the task is already cancelled. */
  public Session opened(Session session, BooleanSupplier wanted) {
    open.add(session);
    if (!wanted.getAsBoolean()) {
      session.abort();
    }
    return session;
  }

  public void abortAll() {
    open.forEach(Session::abort);
  }

  public void forget() {
    open.clear();
  }
}
