package dev.regent.core.values;

/** The result of a TCP connection to another member's {@code port}. */
public enum PortState {
  /** The kernel has accepted the connection, as it does even for a paused process. */
  OPEN,
  /** Nothing has answered, so the machine or the network is down. */
  SILENT,
  /** The connection was refused, so the node has exited. */
  CLOSED
}
