package dev.regent.node.instance;

import dev.regent.node.instance.Maintenance.Step;
import dev.regent.node.instance.copy.Attempt;
import dev.regent.node.instance.copy.ReplacedData;
import dev.regent.node.instance.replication.AbandonedSlots;
import dev.regent.node.instance.replication.LastBackup;
import dev.regent.node.instance.roles.MemberRoles;
import dev.regent.node.instance.roles.PoolerRole;
import dev.regent.node.instance.wal.RecoveryWal;
import dev.regent.node.jobs.Job;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.roles.AppliedPasswords;
import dev.regent.node.postgres.roles.SupervisorRole;
import dev.regent.node.postgres.sorting.TextIndexes;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Lists the jobs that {@link Maintenance} runs, with their order and their dependencies. */
final class MaintenanceJobs {
  private static final Logger LOG = LoggerFactory.getLogger(MaintenanceJobs.class);
  private static final Duration JOB_DEADLINE = Duration.ofSeconds(10);

  final TextIndexes textIndexes;
  final LongJob deletion =
      new LongJob(
          "replaced-data", new Job("comparing and deleting replaced data", this::deleteReplaced));
  private final Installation files;
  private final Connections sql;
  private final ServerProcess process;
  private final ReplicationSlots slots;
  private final ReplicationOperations replication;
  private final Attempts attempts;
  private final JobHealth health;

  MaintenanceJobs(
      Installation files,
      Connections sql,
      ServerProcess process,
      ReplicationSlots slots,
      ReplicationOperations replication,
      Attempts attempts,
      JobHealth health) {
    this.attempts = attempts;
    this.files = files;
    this.sql = sql;
    this.process = process;
    this.slots = slots;
    this.replication = replication;
    this.health = health;
    textIndexes =
        new TextIndexes(
            files.data(),
            sql.sessions(),
            files.commands(),
            sql.maintenance(),
            new FormerConfiguration(files.data())::isKept,
            () -> files.settings().reindexesAfterAdoption());
  }

  Maintenance create() {
    Sessions sessions = sql.sessions();
    SupervisorRole supervisor = new SupervisorRole(sessions, sql.maintenance());
    MemberRoles memberRoles =
        new MemberRoles(
            files.secrets(),
            files.rolesAndDatabases(),
            sql.maintenance(),
            sessions,
            sql.ownTransactions());
    AppliedPasswords passwords = new AppliedPasswords(files.secrets(), sessions);
    AbandonedSlots abandonedSlots = new AbandonedSlots(sessions, sql.maintenance());
    LastBackup lastBackup = new LastBackup(sql.maintenance(), sessions, sql.ownTransactions());
    PoolerRole poolerRole = new PoolerRole(files.secrets(), sessions, sql.ownTransactions());
    RecoveryWal recoveryWal = new RecoveryWal(sessions, sql.maintenance(), files.history());
    // Most jobs depend on this connection test. If the server hangs or is still starting, they are
    // skipped instead of each waiting for its own timeout.
    Step session = Step.of("connecting to PostgreSQL", () -> sql.maintenance().run("select 1"));
    List<Step> steps =
        new ArrayList<>(
            List.of(
                Step.of("reloading the TLS certificate", process.certificate()::keep),
                Step.of("checking file modes and generated files", this::restoreFiles),
                Step.of("checking postgresql.conf", this::overrideEdits),
                session,
                // The role is repaired early, because later jobs open new sessions with it.
                Step.of("checking the role regent", supervisor::keep, session),
                Step.of("checking the replication roles", memberRoles::keep, session),
                Step.of(
                    "recording the password files",
                    () ->
                        passwords.update(
                            sql.maintenance().rows(AppliedPasswords.STORED), sql.ownTransactions()),
                    session),
                Step.of(
                    "updating replication slots",
                    () -> slots.physical().keep(replication.upstream()),
                    session),
                Step.of("creating this standby's replication slot", replication::useSlot),
                Step.of(
                    "dropping logical slots that block slot synchronization",
                    () -> replication.upstream().ifPresent(slots.copies()::dropObstructing),
                    session),
                Step.of("recording the logical slots", slots.record()::update, session),
                Step.of("clearing the xmin of abandoned slots", abandonedSlots::clearXmin, session),
                Step.of("recording the last backup", lastBackup::keep, session),
                Step.of("checking subscriptions", replication.subscriptions::keep, session),
                Step.of("setting wal_retrieve_retry_interval", this::usePrimaryRetryInterval),
                Step.of("monitoring the checkpointer", replication.checkpointer::prepare, session),
                Step.of(
                    "checking the pooler's role",
                    () -> poolerRole.keep(sql.maintenance()),
                    session),
                Step.of(
                    "looking for deleted WAL",
                    () -> recoveryWal.keep(replication.upstream()),
                    session),
                Step.of("checking collation versions", textIndexes::keep, session)));
    files.extensions().stream()
        .flatMap(extension -> extension.maintenanceJobs().stream())
        .forEach(job -> steps.add(new Step(job, List.of(session))));
    // The old data is deleted only after the server has proved that the new data works.
    steps.add(Step.of("looking for replaced data", deletion::request, session));
    return new Maintenance(steps, JOB_DEADLINE, process::isRunning, LOG::warn, health);
  }

  private void restoreFiles() throws Exception {
    files.folder().restoreModes();
    if (files.configuration().restoreFiles(files.data())) {
      process.postmaster().reload();
    }
  }

  /** The operator may have reloaded the server after an edit, so the edit may be in effect. */
  private void overrideEdits() throws Exception {
    if (files.configuration().overrideEdits(files.data())) {
      LOG.warn(
          "postgresql.conf or postgresql.auto.conf was edited, so Regent has restored its own"
              + " settings: use regent.postgres.settings instead");
      process.postmaster().reload();
    }
  }

  private void usePrimaryRetryInterval() throws Exception {
    if (files.configuration().usePrimaryRetryInterval(files.data(), process.watch()::isPrimary)) {
      process.postmaster().reload();
    }
  }

  private void deleteReplaced() throws Exception {
    BooleanSupplier isCurrent = process.runs().current();
    Attempt attempt = Attempt.local(() -> isCurrent.getAsBoolean() && process.isRunning());
    ReplacedData replaced = new ReplacedData(files.folder(), sql.sessions(), replication::upstream);
    try {
      attempts.run(
          attempt,
          () -> {
            replaced.compare(attempt);
            return null;
          });
    } catch (SQLException | IOException | PostgresException e) {
      if (attempt.isWanted()) { // Otherwise the comparison begins again after the next start.
        throw e;
      }
    } finally {
      if (attempt.isWanted()) { // This spares every directory that still awaits its comparison.
        files.folder().side.deleteReplaced();
      }
    }
  }
}
