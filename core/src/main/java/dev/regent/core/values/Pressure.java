package dev.regent.core.values;

/** A shortage on a member's machine that may delay its node. */
public enum Pressure {
  RUN_QUEUE("many processes wait for a CPU"),
  MANY_SESSIONS("PostgreSQL has very many connections for each CPU"),
  COLD_START("its node has just started"),
  CPU_LIMIT("the CPU limit of its container or service is reached"),
  MEMORY("processes wait for memory"),
  DISK("the disks are saturated");

  private final String description;

  Pressure(String description) {
    this.description = description;
  }

  /** Returns a clause that can follow "because". */
  public String description() {
    return description;
  }
}
