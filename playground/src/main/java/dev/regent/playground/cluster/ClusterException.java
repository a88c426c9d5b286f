package dev.regent.playground.cluster;

/** Thrown when the cluster does not reach an expected state. */
public final class ClusterException extends RuntimeException {
  public ClusterException(String message) {
    super(message);
  }
}
