package dev.regent.node.instance.api;

import dev.regent.core.values.Retention;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.status.Finding;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Creates, inspects and replaces the data directory. See {@code Postgres} for the rules of all
 * calls.
 */
public interface Directory {
  /** Returns the version of the binaries, in PostgreSQL's notation. */
  CompletionStage<String> version();

  /**
   * Fails if a server is running in a data directory that Regent neither created nor adopted (S13).
   * Call this before installing the fence, because the fence would block that server's clients.
   */
  CompletionStage<Void> refuseForeignServer();

  /**
   * Reports what the data directory contains. First cleans up after an earlier run of this node, in
   * two steps. It stops a server that is still running. If a clone was interrupted while it was
   * replacing the data directory, it completes or undoes that replacement.
   */
  CompletionStage<DataDirectory> inspect();

  /**
   * Reports what a failed operation has left. Unlike {@link #inspect}, this does not take a clone
   * that has never started for a restored backup, so the copy keeps the id that the node knows.
   */
  CompletionStage<DataDirectory> inspectAfterFailure();

  /**
   * Creates a new database system with checksums, the roles {@code replicator}, {@code rewind} and
   * {@code app}, the database {@code app}, and a new copy id. The system is created in a temporary
   * directory, which then becomes the data directory. If the data directory is a primary's and is
   * marked for adoption, it is adopted in place instead. Fails if the data directory contains
   * anything else.
   */
  CompletionStage<DataDirectory.Present> initialize();

  /**
   * Rewinds the data directory to the running primary's history with {@code pg_rewind}, and gives
   * the directory a new copy id. The directory is moved aside during the rewind. If the rewind
   * fails halfway, the directory stays there until a clone is complete. The local server must be
   * stopped.
   */
  CompletionStage<DataDirectory.Present> rewindTo(Upstream primary, Retention retention);

  /**
   * Clones the running primary or a standby into a temporary directory. When the clone is complete,
   * it gets a new copy id and replaces the data directory. Uses {@code pg_basebackup}, or SQL if
   * that program is not installed. The local server must be stopped.
   *
   * <p>If a standby's data directory is marked for adoption, and its timeline history matches the
   * source's, that directory is adopted and nothing is cloned.
   */
  CompletionStage<DataDirectory.Present> cloneFrom(Upstream source, Retention retention);

  /**
   * Prepares an upgrade to this major version while the server is running, by creating the empty
   * target system for {@code pg_upgrade}.
   */
  CompletionStage<Void> prepareUpgrade(int version);

  /**
   * Blocks clients that write, and waits until logical replication consumers have confirmed the
   * last change. The clients are admitted again if this call fails, or if the server is not stopped
   * within a few seconds.
   */
  CompletionStage<Void> drainConsumers();

  /**
   * Runs {@code pg_upgrade} from the stopped server's data into the directory that {@link
   * #prepareUpgrade} created. The old data directory stays in place, and remains usable until the
   * upgraded one is started.
   */
  CompletionStage<DataDirectory.Present> upgrade(int version);

  /** Replaces the data directory by the upgraded one. The local server must be stopped. */
  CompletionStage<DataDirectory.Present> useUpgraded();

  /**
   * Checks that {@code regent restore} has prepared the database with this system identifier.
   *
   * @param keptSystemId the system identifier of the database from before the restore. Each member
   *     keeps its data directory of that database, so that the restore can be undone
   */
  CompletionStage<Void> prepareRestore(String systemId, String keptSystemId);

  /** Describes the database that {@link #prepareRestore} has checked. */
  CompletionStage<DataDirectory.Present> inspectRestored();

  /** Replaces the data directory by the restored one. The local server must be stopped. */
  CompletionStage<DataDirectory.Present> useRestored();

  /**
   * Rolls back a major upgrade: replaces the data directory with the pre-upgrade directory, which
   * this member kept when it cloned the upgraded primary. Drops the logical replication slots in
   * that directory. Fails if there is no such directory. The local server must be stopped.
   */
  CompletionStage<DataDirectory.Present> useFormer();

  /**
   * Whether it is certain that no client has written since the last upgrade. The server must be
   * running or cleanly shut down.
   */
  CompletionStage<Boolean> isUnwritten();

  /** Deletes the directory that {@link #useFormer} would use. Does nothing if there is none. */
  CompletionStage<Void> dropFormer();

  /**
   * Describes the progress of a clone, a rewind, a start or a comparison of replaced data; empty if
   * there is none. Does not query anything.
   */
  String progress();

  /** Reports a clone or a rewind that has made no progress for some minutes. */
  Optional<Finding> cloneProblem();

  /**
   * Returns a description of the problem if the disk has no space for more WAL; empty otherwise.
   * Checks the file system, and does not query the server.
   */
  CompletionStage<Optional<String>> shortage();
}
