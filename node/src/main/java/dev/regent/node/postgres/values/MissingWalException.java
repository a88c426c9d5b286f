package dev.regent.node.postgres.values;

/** WAL that a data directory needs no longer exists, so the directory must be replaced. */
public final class MissingWalException extends PostgresException {
  public MissingWalException(String message) {
    super(message);
  }
}
