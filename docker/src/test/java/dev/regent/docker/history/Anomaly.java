package dev.regent.docker.history;

/** Evidence that no serial order of the transactions explains what the clients saw. */
public record Anomaly(Kind kind, String evidence) {
  /** The names in parentheses are Adya's. */
  public enum Kind {
    /** The last read of a list lacks an append that was acknowledged before the read began. */
    LOST_APPEND,

    /** A read returned a value of a transaction that was rolled back (G1a). */
    ABORTED_READ,

    /** A read returned a value twice, or a value that no transaction appended to that list. */
    CORRUPT_READ,

    /** A read does not end with exactly the values that its own transaction had appended. */
    OWN_APPENDS_MISREAD,

    /** Neither of two reads of a list is a prefix of the other. */
    INCOMPATIBLE_ORDER,

    /** A cycle of write-write dependencies (G0). */
    WRITE_CYCLE,

    /** A cycle that needs a write-read dependency (G1c). */
    READ_CYCLE,

    /** A cycle that needs a read-write dependency (G2), such as write skew. */
    ANTI_DEPENDENCY_CYCLE,

    /** Every serial order contradicts real time, for example because of a stale read. */
    REAL_TIME_CYCLE
  }
}
