package dev.regent.node.settings;

import static dev.regent.node.settings.Setting.Change.RELOAD;
import static dev.regent.node.settings.Setting.Change.RESTART;
import static dev.regent.node.settings.Setting.SameOn.ALL;
import static dev.regent.node.settings.Setting.SameOn.DATA;
import static dev.regent.node.settings.Setting.SameOn.NONE;
import static dev.regent.node.settings.Setting.Scope.ACCESS;
import static dev.regent.node.settings.Setting.Scope.CLUSTER;
import static dev.regent.node.settings.Setting.Scope.DESTINATION;
import static dev.regent.node.settings.Setting.Scope.FIXED;
import static dev.regent.node.settings.Setting.Scope.MACHINE;
import static dev.regent.node.settings.Setting.Scope.MEMBERSHIP;
import static dev.regent.node.settings.Setting.Scope.PROGRAM;
import static dev.regent.node.settings.Setting.Scope.SECRET;

import java.util.List;
import java.util.Optional;

/**
 * How Regent treats a setting: a row of the one table that describes them all.
 *
 * @param key a key below {@code regent}. If it ends with a dot, the row is for all keys of that
 *     block that have no earlier row
 */
public record Setting(String key, Change change, Scope scope, SameOn sameOn) {
  private static final List<Setting> TABLE =
      List.of(
          new Setting("cluster", RESTART, FIXED, NONE),
          new Setting("members", RESTART, MEMBERSHIP, NONE),
          new Setting("member", RESTART, MACHINE, NONE),
          new Setting("listen", RESTART, MACHINE, NONE),
          new Setting("log-level", RELOAD, MACHINE, NONE),
          new Setting("failover", RELOAD, CLUSTER, DATA),
          new Setting("repair", RELOAD, CLUSTER, DATA),
          new Setting("replication.synchronous-commit", RELOAD, CLUSTER, DATA),
          new Setting("replication.confirmations", RELOAD, CLUSTER, DATA),
          new Setting("replication.strict", RELOAD, CLUSTER, DATA),
          new Setting("replication.drop-after", RELOAD, CLUSTER, DATA),
          new Setting("replication.drop-slow-after", RELOAD, CLUSTER, DATA),
          new Setting("replication.max-standby-delay", RELOAD, CLUSTER, DATA),
          new Setting("replication.delay.", RELOAD, CLUSTER, DATA),
          new Setting("replication.upstream.", RELOAD, CLUSTER, DATA),
          new Setting("replication.", RESTART, CLUSTER, DATA),
          new Setting("timing.lease", RELOAD, CLUSTER, ALL),
          new Setting("timing.hold", RELOAD, CLUSTER, ALL),
          new Setting("timing.heartbeat-interval", RELOAD, CLUSTER, ALL),
          new Setting("timing.witness-gone-after", RELOAD, CLUSTER, ALL),
          new Setting("timing.", RESTART, CLUSTER, ALL),
          new Setting("cache.", RELOAD, CLUSTER, NONE),
          new Setting("postgres.settings.", RELOAD, CLUSTER, DATA),
          new Setting("postgres.clients", RELOAD, CLUSTER, DATA),
          new Setting("postgres.hba", RELOAD, CLUSTER, DATA),
          new Setting("postgres.ident", RELOAD, ACCESS, DATA),
          new Setting("postgres.ssl-cert-file", RELOAD, MACHINE, DATA),
          new Setting("postgres.ssl-key-file", RELOAD, MACHINE, DATA),
          new Setting("postgres.probe-deadline", RESTART, CLUSTER, DATA),
          new Setting("postgres.stop-deadline", RESTART, CLUSTER, DATA),
          new Setting("postgres.backup-overdue-after", RESTART, CLUSTER, DATA),
          new Setting("postgres.clone-limit", RESTART, CLUSTER, NONE),
          new Setting("postgres.analyze-after-promotion", RELOAD, CLUSTER, NONE),
          new Setting("postgres.reindex-after-adoption", RELOAD, CLUSTER, NONE),
          new Setting("postgres.binaries", RESTART, PROGRAM, NONE),
          new Setting("postgres.data-directory", RESTART, MACHINE, NONE),
          new Setting("postgres.secrets", RESTART, MACHINE, NONE),
          new Setting("postgres.trigger-file", RESTART, MACHINE, NONE),
          new Setting("backup.retention", RELOAD, CLUSTER, NONE),
          new Setting("backup.interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.start-time", RELOAD, CLUSTER, NONE),
          new Setting("backup.full-interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.verify-interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.repository", RELOAD, DESTINATION, NONE),
          new Setting("backup.stanza", RELOAD, DESTINATION, NONE),
          new Setting("backup.read-only", RELOAD, MACHINE, NONE),
          new Setting("backup.port", RELOAD, MACHINE, NONE),
          new Setting("backup.pgbackrest", RELOAD, PROGRAM, NONE),
          new Setting("backup.options.", RELOAD, SECRET, NONE),
          new Setting("backup.second.retention", RELOAD, CLUSTER, NONE),
          new Setting("backup.second.interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.second.start-time", RELOAD, CLUSTER, NONE),
          new Setting("backup.second.full-interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.second.verify-interval", RELOAD, CLUSTER, NONE),
          new Setting("backup.second.repository", RELOAD, DESTINATION, NONE),
          new Setting("backup.second.options.", RELOAD, SECRET, NONE),
          new Setting("witness.directory", RESTART, MACHINE, NONE),
          new Setting("fence.kind", RESTART, MACHINE, DATA),
          new Setting("fence.primary-port", RESTART, MACHINE, DATA),
          new Setting("fence.virtual-address", RESTART, MACHINE, DATA),
          new Setting("fence.nft", RESTART, PROGRAM, NONE),
          new Setting("management.reading", RESTART, ACCESS, ALL),
          new Setting("management.former-operators", RELOAD, ACCESS, ALL),
          new Setting("management.host", RESTART, MACHINE, NONE),
          new Setting("management.health-port", RESTART, MACHINE, NONE),
          new Setting("management.token-file", RESTART, MACHINE, NONE),
          new Setting("tls.enabled", RESTART, ACCESS, NONE),
          new Setting("tls.folder", RESTART, MACHINE, NONE),
          new Setting("hooks.", RELOAD, PROGRAM, NONE));

  /** What puts a new value into effect. */
  public enum Change {
    RELOAD,
    RESTART
  }

  /**
   * Whether the setting may be a cluster setting, and why not. Operators on other machines and all
   * members may change those, so none may run a program, choose a file or grant access.
   */
  public enum Scope {
    CLUSTER(""),
    FIXED("cannot be changed"),
    MEMBERSHIP("is changed with regent add and regent remove"),
    MACHINE("depends on each member's machine" + Scope.USE_FILE),
    ACCESS("controls who has access to the cluster" + Scope.USE_FILE),
    PROGRAM("controls which programs run on the members" + Scope.USE_FILE),
    DESTINATION("decides where copies of the data go" + Scope.USE_FILE),
    SECRET("may contain a secret or name a program" + Scope.USE_FILE);

    public static final String USE_FILE = ": set it in application.conf";

    private final String objection;

    Scope(String objection) {
      this.objection = objection;
    }

    /** Returns why such a setting cannot be a cluster setting, as a sentence without subject. */
    public Optional<String> objection() {
      return this == CLUSTER ? Optional.empty() : Optional.of(objection);
    }
  }

  /** The members between which the doctor and a reload compare the value. */
  public enum SameOn {
    ALL,
    /** The data members, because each may become the primary. */
    DATA,
    NONE
  }

  /** Returns the row of a key. A key that Regent does not know gets the most restrictive one. */
  public static Setting of(String key) {
    return find(key).orElseGet(() -> new Setting(key, RESTART, MACHINE, NONE));
  }

  static Optional<Setting> find(String key) {
    return TABLE.stream()
        .filter(row -> row.key.endsWith(".") ? key.startsWith(row.key) : key.equals(row.key))
        .findFirst();
  }

  static List<Setting> rows() {
    return TABLE;
  }

  public boolean isReloadable() {
    return change == RELOAD;
  }

  /** Whether a member compares the value with those of other members. */
  boolean isCompared(boolean onDataMember) {
    return sameOn == ALL || (sameOn == DATA && onDataMember);
  }
}
