package dev.regent.node.runtime;

/** A shortage on a member's machine that slows PostgreSQL and the node down. */
public enum Pressure {
  RUN_QUEUE("many processes wait for a CPU"),
  CPU_LIMIT("the CPU limit of its container or service is reached");

  private final String description;

  Pressure(String description) {
    this.description = description;
  }

  /** Returns a clause that can follow "because". */
  public String description() {
    return description;
  }
}
