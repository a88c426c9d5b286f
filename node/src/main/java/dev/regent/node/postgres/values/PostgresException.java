package dev.regent.node.postgres.values;

/** An operation on PostgreSQL failed. The message tells an operator what failed and why. */
public class PostgresException extends RuntimeException {
  public PostgresException(String message, Throwable cause) {
    super(message, cause);
  }

  public PostgresException(String message) {
    super(message);
  }
}
