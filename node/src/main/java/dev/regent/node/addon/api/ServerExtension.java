package dev.regent.node.addon.api;

import dev.regent.node.postgres.api.DataDirectory;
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

  /**
   * Returns a way to replace the current data directory with one of the given major version; empty
   * if this add-on has none. The member uses the first add-on that returns a replacement.
   */
  default Optional<Replacement> replacement(int version) {
    return Optional.empty();
  }

  /** Whether it is certain that no client has written since this add-on replaced the data. */
  default boolean isUnwritten() throws Exception {
    return false;
  }

  /**
   * Prepares the data directory that was kept from before a replacement, so that the server can use
   * it again. Called while the server is stopped.
   */
  default void prepareFormer() throws Exception {}

  /**
   * Kills the add-on's programs that work on the data directory, because the server is stopping.
   */
  default void cancel() throws Exception {}

  /**
   * Creates a new data directory in {@code SideFolder.upgrade}. The member then moves that
   * directory into place.
   */
  interface Replacement {
    /** Does the part of the work that is possible while the server is running. */
    void prepare(int version) throws Exception;

    /** Runs immediately before the shutdown. A failure cancels the replacement. */
    default void drain() throws Exception {}

    /** Completes the directory after the server has stopped, and describes it. */
    DataDirectory.Present complete(int version) throws Exception;
  }
}
