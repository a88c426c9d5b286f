package dev.regent.node.instance.api;

import dev.regent.core.report.Change;
import dev.regent.core.values.Health;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.values.Suspect;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Checks the running server without changing it. See {@code Postgres} for the rules of all calls.
 */
public interface Diagnostics {
  /** Checks whether the server is alive and can write (S3). */
  CompletionStage<Health> probe();

  /**
   * Logs in at once, and returns the fault that keeps new sessions from working, if there is one.
   */
  CompletionStage<Optional<Health.Faulty>> probeLogin();

  /** Returns the known loss of committed rows, if there is one (S20). Reads one small file. */
  Optional<Health.Faulty> loss();

  /**
   * Returns whether the place of another member's fault is intact here; empty until it has been
   * examined. Does not block, and begins the examination if necessary.
   */
  Optional<Suspect.Examined> examine(Suspect suspect);

  /**
   * Finds data in the running primary that Regent's guarantees do not cover, such as unlogged
   * tables. Also reports other problems that need an operator, such as damaged pages or a missing
   * locale. May be called once a minute.
   */
  CompletionStage<List<Finding>> caveats();

  /**
   * Returns the newest folders with saved commits, as of the last rewind, clone or call of {@link
   * #caveats}. Does not read the disk.
   */
  List<SavedWalFolder> savedWal();

  /** Sets the listener for history entries, such as those about WAL that is saved or deleted. */
  void onHistoryEntry(Consumer<Change> listener);

  /** Returns how old the data may be that queries on this standby see. Does not block. */
  Duration dataAge();

  /**
   * Runs a diagnostic query that an operator requested, and returns its rows as text; empty if the
   * server does not run.
   */
  CompletionStage<List<List<String>>> ask(String query);

  /**
   * Returns why this node cannot log in to its running server, and the remedy; empty if it can.
   * Does not run a query.
   */
  Optional<Finding> loginProblem();

  /** Whether the cause of {@link #loginProblem} also keeps clients from logging in. */
  boolean refusesLogins();

  /**
   * Returns the reason and the remedy if the server runs with its previous settings because it
   * failed to start with the current ones; empty otherwise. Does not run a query.
   */
  Optional<Finding> settingsProblem();

  /**
   * Returns the problems that currently affect read-only queries on this standby. Does not run a
   * query itself.
   */
  List<Finding> standbyProblems();

  /**
   * Returns the logical replication slots without blocking. The result is at most a few seconds old
   * while replication is being polled.
   */
  List<MemberStatus.Slot> logicalSlots();

  /** Returns which WAL segment the next start needs and does not have, if there is one. */
  CompletionStage<Optional<String>> missingWal();

  /** Reads the state of the replication slots and the archiver. Used for reports only. */
  CompletionStage<WalUsage> walUsage();

  /**
   * Reports the files in the secrets directory whose passwords are not the database's.
   *
   * @param primary the primary, if it is another member
   */
  CompletionStage<List<Finding>> passwordProblems(Optional<Upstream> primary);

  /** Finds the invalid indexes and the changed collations in all databases. */
  CompletionStage<List<Finding>> indexProblems();

  /** Returns both versions if the running server's is not the installed one. */
  CompletionStage<Optional<PendingUpdate>> pendingUpdate();
}
