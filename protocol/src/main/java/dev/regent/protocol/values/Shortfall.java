package dev.regent.protocol.values;

/** What a standby lacks for a switchover, if catching up with the primary can provide it. */
public enum Shortfall {
  /** The command was rejected for another reason. */
  NONE,
  /** The standby has WAL left to replay. */
  REPLAY,
  /** The standby does not stream from the primary. */
  STREAM
}
