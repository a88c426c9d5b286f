package dev.regent.writer.load.postgres;

import dev.regent.writer.ledger.PresentRows;
import java.util.UUID;
import java.util.concurrent.CompletionStage;

/**
 * A session with one server. It runs one call at a time. Calls do not block the caller, and each
 * call is limited by a deadline or by the socket timeout.
 */
public interface Session {
  /** The server's address. */
  Address host();

  /** Whether the server is out of recovery. Fails if the session is broken. */
  CompletionStage<Boolean> isPrimary();

  /** Creates the table if it does not exist. Completes with this session. */
  CompletionStage<Session> createTable();

  /** Inserts and commits one row. Never fails: errors are an {@link Outcome}. */
  CompletionStage<Outcome> insert(Row row);

  /** Reads the ids of a run. A missing table counts as empty. */
  CompletionStage<PresentRows> read(UUID run);

  /**
   * Runs a typical application read: the newest row up to this id, and a count over a short range
   * before it. Fails if the session is broken.
   */
  CompletionStage<ReadResult> read(UUID run, long upTo);

  /** Closes the session in the background. It must not be in use. */
  void close();

  /** Closes the connection at once, from any thread. A running call fails. */
  void abort();
}
