package dev.regent.node.postgres.values;

/** The data directory lacks WAL that its control file requires, so it must be replaced. */
public final class MissingWalException extends PostgresException {
  public MissingWalException(String message) {
    super(message);
  }
}
