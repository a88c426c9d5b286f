package dev.regent.node.api;

import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.WalUsage;
import java.util.List;
import java.util.Optional;

/** An add-on's part in the life cycle of a data member's PostgreSQL. The methods may block. */
public interface ServerExtension {
  /** Contributes nothing. */
  ServerExtension NONE = new ServerExtension() {};

  /**
   * Returns jobs that run about twice a minute while the server accepts connections. Each run is
   * interrupted after a few seconds.
   */
  default List<Job> maintenanceJobs() {
    return List.of();
  }

  /** Returns the work that a maintenance job requests, because it takes too long for one. */
  default List<LongJob> longJobs() {
    return List.of();
  }

  /** Whether the add-on is analyzing every table, which replaces the analysis after a promotion. */
  default boolean isAnalyzingAllTables() {
    return false;
  }

  /**
   * Corrects the state of archiving and backups that the status, the doctor and the metrics report.
   * An add-on that manages the backups knows more about them than PostgreSQL does.
   */
  default WalUsage.Archive describe(WalUsage.Archive archive) {
    return archive;
  }

  /**
   * Returns a way to replace the current data directory with one of the given major version; empty
   * if this add-on has none. The member uses the first add-on that returns a replacement.
   */
  default Optional<Replacement> replacement(int version) {
    return Optional.empty();
  }

  /**
   * Whether it is certain that no client has written to the database since this add-on's {@link
   * Replacement} became the data directory.
   */
  default boolean isUnwritten() throws Exception {
    return false;
  }

  /**
   * Prepares a rollback to the old data directory, which was kept when a {@link Replacement} took
   * its place. Called while the server is stopped.
   */
  default void prepareFormer() throws Exception {}

  /**
   * Runs after each promotion, before clients are admitted. It delays a failover, so it must
   * normally return at once. If this method throws, the promotion fails.
   */
  default void afterPromotion() throws Exception {}

  /**
   * Kills the add-on's programs that work on the data directory, because the server is stopping.
   */
  default void cancel() throws Exception {}

  /**
   * Builds a new data directory in {@code SideFolder.upgrade}, for example in a major upgrade. The
   * member then replaces the current data directory with the new one.
   */
  interface Replacement {
    /** Does the part of the work that is possible while the server is running. */
    void prepare(int version) throws Exception;

    /**
     * Runs immediately before the server is shut down. If this method throws, the replacement is
     * cancelled.
     */
    default void drain() throws Exception {}

    /**
     * Finishes the new data directory after the server has stopped, and returns a description of
     * that directory.
     */
    DataDirectory.Present complete(int version) throws Exception;
  }
}
