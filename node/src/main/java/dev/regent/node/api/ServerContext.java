package dev.regent.node.api;

import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.WalUsage;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** A data member's PostgreSQL, as an add-on sees it. Thread-safe. */
public interface ServerContext {
  DataFolder folder();

  InstalledVersions versions();

  Sessions sessions();

  /** Returns the shared session for short queries on behalf of an operator. */
  PersistentSession questions();

  /** Returns the shared session for maintenance jobs. */
  PersistentSession maintenanceSession();

  OwnTransactions ownTransactions();

  boolean isRunning();

  /** Runs a query, and returns its rows as text; empty if the server does not run. */
  CompletionStage<List<List<String>>> ask(String query);

  /** Reads the state of the replication slots and the archiver. */
  CompletionStage<WalUsage> walUsage();

  /** Rejects or admits new sessions of clients, but not replication connections. Blocks. */
  void suspendLogins(boolean suspend) throws Exception;

  /**
   * Writes this member's configuration into a directory that will replace the data directory. The
   * new server waits for the current synchronous standbys from its first start. Blocks.
   */
  void configureReplacement(Path directory, int version) throws Exception;
}
