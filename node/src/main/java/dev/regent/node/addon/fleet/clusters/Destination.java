package dev.regent.node.addon.fleet.clusters;

import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A shared arbiter that receives clusters. All methods block and are idempotent. They throw {@link
 * SettingsException} to reject one cluster, in which case other clusters can still be moved.
 */
public interface Destination {
  /**
   * Describes the destination.
   *
   * @param identity a permanent, unique ID of its directory
   * @param clusters the cluster names that are in use there
   */
  record About(String identity, List<String> clusters) {
    public About {
      clusters = List.copyOf(clusters);
    }
  }

  About about() throws IOException;

  /**
   * Checks that the destination can accept the cluster.
   *
   * @return true if the cluster has already arrived there
   */
  boolean prepare(Move move) throws IOException;

  /**
   * Installs and starts the cluster's arbiter. The arbiter must already have stopped permanently at
   * the source (S2).
   *
   * @param files the certificates and the witness record, by path relative to the cluster's
   *     directory
   */
  void receive(Move move, Map<String, byte[]> files) throws IOException;

  /**
   * Waits until the members can reach the arbiter at the destination. Returns the problem if they
   * cannot.
   */
  Optional<String> trouble(Move move) throws IOException;

  /** Deletes the destination's record of this move after the move has completed. */
  void forget(Move move) throws IOException;
}
