package dev.regent.playground.cluster;

/** Thrown when the cluster does not reach an expected state. */
public final class ClusterException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public ClusterException(String message) {
    super(message);
  }
}
