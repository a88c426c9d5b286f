package dev.regent.core.report;

import java.util.Map;

/**
 * An event for the history, the metrics and the hooks. It concerns this member or, if this member
 * is the primary, the cluster.
 *
 * @param sentence the description for operators
 * @param facts the details for programs: strings, numbers, and lists and maps of these
 */
public record Change(Kind kind, String sentence, Map<String, Object> facts) {

  /** The kinds of change. Hooks are configured per kind. */
  public enum Kind {
    /** This member became the primary because the previous one failed. */
    FAILOVER("failover"),
    /** This member became the primary in a planned switchover. */
    SWITCHOVER("switchover"),
    /** This member became the first primary, or was re-elected. */
    START("start"),
    /** This member has seen no primary for longer than a failover takes. */
    OUTAGE("outage"),
    /** Client access was opened or blocked. */
    ACCESS("access"),
    /** Established sessions were held, continued, were reset, or were ended by a switchover. */
    SESSIONS("sessions"),
    /** A primary stepped down or was replaced. */
    DEMOTION("demotion"),
    /** The set of synchronous standbys changed. */
    IN_SYNC("in-sync"),
    /** The members or the voters changed, or failover was paused or resumed. */
    CLUSTER("cluster"),
    /** A diverged or outdated data directory was rewound or replaced by a clone. */
    REJOIN("rejoin"),
    /** PostgreSQL exited unexpectedly, stopped responding, or responds again. */
    DATABASE("database"),
    /** An operator's file was replaced or moved, or WAL was deleted from {@code pg_wal}. */
    FILES("files"),
    /** A problem has lasted for two status checks, or has been resolved. */
    FINDING("finding"),
    /** An operator sent a command. */
    ORDER("order"),
    /** This member has stored a change of a cluster setting. */
    SETTING("setting"),
    /** A hook failed. */
    HOOK("hook");

    private final String key;

    Kind(String key) {
      this.key = key;
    }

    /** The name used in the configuration and in JSON. */
    public String key() {
      return key;
    }
  }

  public Change {
    facts = Map.copyOf(facts);
  }
}
