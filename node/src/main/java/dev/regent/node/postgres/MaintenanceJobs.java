package dev.regent.node.postgres;

import dev.regent.node.postgres.Maintenance.Job;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the jobs that {@link Maintenance} runs, with their order and their dependencies. */
final class MaintenanceJobs {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceJobs.class);
  private static final Duration JOB_DEADLINE = Duration.ofSeconds(10);

  private MaintenanceJobs() {}

  static Maintenance create(PostgresComponents components, ReplicationOperations replication) {
    // Most jobs depend on this connection test. If the server hangs or is still starting, they are
    // skipped instead of each waiting for its own timeout.
    Job session =
        Job.of("connecting to PostgreSQL", () -> components.maintenanceSession.run("select 1"));
    List<Job> jobs =
        new ArrayList<>(
            List.of(
                Job.of("reloading the TLS certificate", components.certificate::keep),
                Job.of("checking postgresql.conf", () -> overrideEdits(components)),
                session,
                // The role is repaired early, because later jobs open new sessions with it.
                Job.of("checking the role regent", components.supervisor::keep, session),
                Job.of("checking the replication roles", components.memberRoles::keep, session),
                Job.of(
                    "updating replication slots",
                    () -> components.slots.keep(replication.upstream()),
                    session),
                Job.of("creating this standby's replication slot", replication::useSlot),
                Job.of(
                    "dropping logical slots that block slot synchronization",
                    () -> replication.upstream().ifPresent(components.slotCopies::dropObstructing),
                    session),
                Job.of("recording the logical slots", components.slotRecord::update, session),
                Job.of(
                    "clearing the xmin of abandoned slots",
                    components.abandonedSlots::clearXmin,
                    session),
                Job.of("recording the last backup", components.lastBackup::keep, session),
                Job.of("checking subscriptions", components.subscriptions::keep, session),
                Job.of(
                    "setting wal_retrieve_retry_interval",
                    () -> usePrimaryRetryInterval(components)),
                Job.of("monitoring the checkpointer", components.checkpointer::prepare, session),
                Job.of("checking collation versions", components.textIndexes::keep, session)));
    components.extensions.stream()
        .flatMap(extension -> extension.maintenanceJobs().stream())
        .forEach(job -> jobs.add(Job.of(job.name(), job.action()::run, session)));
    // The old data is deleted only after the server has proved that the new data works.
    jobs.add(
        Job.of(
            "deleting the data that an upgrade replaced",
            () -> deleteReplacedInBackground(components.folder.side),
            session));
    return new Maintenance(jobs, JOB_DEADLINE, components.postmaster::runs, LOG::warn);
  }

  /** The operator may have reloaded the server after an edit, so the edit may be in effect. */
  private static void overrideEdits(PostgresComponents components) throws Exception {
    if (components.mainFile.restorePrecedenceIfPresent()) {
      LOG.warn(
          "postgresql.conf or postgresql.auto.conf was edited, so Regent has restored its own"
              + " settings: use regent.postgres.settings instead");
      components.postmaster.reload();
    }
  }

  private static void usePrimaryRetryInterval(PostgresComponents components) throws Exception {
    if (components.configuration.usePrimaryRetryInterval(
        components.folder.data, components.watch::isPrimary)) {
      components.postmaster.reload();
    }
  }

  private static void deleteReplacedInBackground(SideFolder side) {
    Thread.ofVirtual()
        .name("postgres: deleting replaced data")
        .start(
            () -> {
              try {
                side.deleteReplaced();
              } catch (IOException e) {
                LOG.warn(
                    "cannot delete the data that an upgrade replaced, so it still uses disk space"
                        + " until a later attempt succeeds: {}",
                    Failures.describe(e));
              }
            });
  }
}
