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
   * Offers a data directory of this major version in place of the current one. The first add-on
   * that makes an offer supplies the directory.
   */
  default Optional<Replacement> replacement(int version) {
    return Optional.empty();
  }

  /** Whether it is certain that no client has written since this add-on replaced the data. */
  default boolean isUnwritten() throws Exception {
    return false;
  }

  /** Prepares the directory from before a replacement for its use. The server is stopped. */
  default void prepareFormer() throws Exception {}

  /**
   * Kills the add-on's programs that work on the data directory, because the server is stopping.
   */
  default void cancel() throws Exception {}

  /** Creates a data directory in {@code SideFolder.upgrade}, from where the member moves it. */
  interface Replacement {
    /** Does the part of the work that is possible while the server is running. */
    void prepare(int version) throws Exception;

    /** Runs immediately before the shutdown. A failure cancels the replacement. */
    default void drain() throws Exception {}

    /** Completes the directory after the server has stopped, and describes it. */
    DataDirectory.Present complete(int version) throws Exception;
  }
}
