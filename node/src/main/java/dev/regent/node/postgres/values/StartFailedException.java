package dev.regent.node.postgres.values;

/** The server has exited before it finished its start. The message is the reason in its log. */
public final class StartFailedException extends PostgresException {
  public StartFailedException(String log) {
    super(log.isBlank() ? "PostgreSQL exited during startup without a message" : log);
  }
}
