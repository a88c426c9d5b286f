package dev.regent.node.addon.upgrade.server;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Runs {@code pg_upgrade --link} on a stopped data directory, and migrates the subscriptions, slots
 * and files that {@code pg_upgrade} leaves behind. The upgrade and its rehearsal both use this
 * class, so that the rehearsal predicts the outcome and the duration of the upgrade.
 */
final class PgUpgrade {
  /** Only a backstop: the upgrade policy cancels the upgrade much earlier if it takes too long. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  /**
   * The first old version whose logical slots and subscription states {@code pg_upgrade} migrates
   * itself.
   */
  private static final int REPLICATION_MIGRATED_SINCE = 17;

  /** The first version with login triggers and {@code transaction_timeout}. */
  private static final int LOGIN_TRIGGERS_SINCE = 17;

  /** Background workers of extensions must not change data during the upgrade. */
  private static final String WITHOUT_WORKERS = "-c max_worker_processes=0";

  /** Overrides settings that the operator has made for applications. */
  private static final String SESSION_OPTIONS =
      "-c statement_timeout=0 -c lock_timeout=0 -c idle_session_timeout=0 -c role=none"
          + " -c idle_in_transaction_session_timeout=0 -c default_transaction_read_only=off";

  private static final String NEWER_SESSION_OPTIONS =
      " -c transaction_timeout=0 -c event_triggers=off";

  private final RunningServer server;
  private final SingleUserServer old;
  private final SingleUserServer next;
  private final Path work;

  /**
   * One side of the upgrade.
   *
   * @param programs the directory of PostgreSQL's programs
   */
  record Side(Path programs, Path data) {}

  /**
   * Prepares the upgrade without running anything.
   *
   * @param server the facts about the old server from before it was stopped
   * @param next the new version, with a directory from {@link EmptyCluster}
   * @param work an empty folder for sockets and scripts
   */
  PgUpgrade(RunningServer server, Side old, Side next, Path work) {
    String options =
        SESSION_OPTIONS + (server.major() < LOGIN_TRIGGERS_SINCE ? "" : NEWER_SESSION_OPTIONS);
    Commands programs = new Commands(next.programs()).in(work).with(Map.of("PGOPTIONS", options));
    this.server = server;
    this.old = new SingleUserServer(new Commands(old.programs()), old.data());
    this.next = new SingleUserServer(programs, next.data());
    this.work = work;
  }

  /**
   * Runs the upgrade.
   *
   * @param slots the old directory's logical replication slots, whose consumers must have confirmed
   *     all changes
   */
  void run(List<LogicalSlot> slots) throws Exception {
    boolean migratesReplication = server.major() >= REPLICATION_MIGRATED_SINCE;
    Map<String, List<String>> subscriptions =
        migratesReplication ? Map.of() : OwnSubscriptions.export(old);
    if (migratesReplication && !slots.isEmpty()) {
      // Advance the slots to the end of the WAL. pg_upgrade would reject a slot even if the WAL
      // after its position contained only aborted transactions.
      List<String> statements = slots.stream().map(LogicalSlot::advanceStatement).toList();
      old.run("template1", statements, "synchronized_standby_slots=");
    }
    try {
      next.programs().run(TIMEOUT, command());
    } catch (PostgresException e) {
      killNewServer();
      throw new PostgresException(PgUpgradeOutput.reason(String.valueOf(e.getMessage())), e);
    }
    for (Map.Entry<String, List<String>> database : subscriptions.entrySet()) {
      next.run(database.getKey(), database.getValue());
    }
    // Create the slots that pg_upgrade has not migrated. The new WAL begins after the end of the
    // old WAL, so a consumer that resumes from its old LSN skips nothing.
    for (LogicalSlot slot : migratesReplication ? List.<LogicalSlot>of() : slots) {
      next.run(slot.database(), List.of(slot.createStatement()));
    }
    OldFiles.link(old.directory(), next.directory());
  }

  private List<String> command() {
    return List.of(
        "pg_upgrade",
        "--link",
        "--jobs=" + Runtime.getRuntime().availableProcessors(),
        "--old-bindir=" + old.programs().folder(),
        "--new-bindir=" + next.programs().folder(),
        "--old-datadir=" + old.directory(),
        "--new-datadir=" + next.directory(),
        "--old-options=%s -c max_locks_per_transaction=%d"
            .formatted(WITHOUT_WORKERS, server.locksForDump()),
        "--new-options=" + WITHOUT_WORKERS,
        // The ports appear only in the names of the sockets in the work folder.
        "--old-port=50432",
        "--new-port=50433",
        "--socketdir=" + work,
        "--username=postgres");
  }

  /** Kills the programs, and the new version's server. May be called from any thread. */
  void cancel() throws Exception {
    old.programs().cancel();
    next.programs().cancel();
    killNewServer();
  }

  /**
   * Kills the new version's server. {@code pg_upgrade} starts its servers with {@code pg_ctl}, so
   * they keep running when {@code pg_upgrade} is killed. The old version's server is not killed
   * here, because the code that manages the old data directory does that.
   */
  private void killNewServer() throws Exception {
    Processes.end(next.directory());
  }
}
