package dev.regent.node.addon.setup.host;

import java.io.IOException;
import java.nio.file.Path;

/** A {@link LocalServer} that setup has taken over, and has recorded so that it can return it. */
public interface FormerServer {
  /** Lets the server's own tools use the data again, before a failed join restores the files. */
  default void unprotect() throws IOException {}

  /**
   * Starts the server again after a failed join, during which no client has written.
   *
   * @param wasActive whether its systemd unit was active before the join
   */
  default void restart(boolean wasActive) throws IOException {}

  /**
   * Returns the server after the node has stopped.
   *
   * @param memberData the data directory that the member has used
   */
  void handBack(Path memberData) throws IOException;
}
