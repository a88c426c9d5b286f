package dev.regent.node.instance;

import dev.regent.node.api.ServerContext;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.node.instance.api.Directory;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.instance.api.Replication;
import dev.regent.node.instance.api.Server;
import dev.regent.node.instance.api.Settings;
import dev.regent.node.instance.server.OwnSessions;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.jobs.LongJob;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * Runs PostgreSQL as a child process, and connects to it by JDBC over a private Unix socket. Each
 * class of operations creates the components that only it needs, and shares the others.
 */
public final class JdbcPostgres implements Postgres {
  private final Installation files;
  private final Connections sql;
  private final ServerProcess process;
  private final DirectoryOperations directory;
  private final ReplicationOperations replication;
  private final DiagnosticOperations diagnostics;
  private final SettingsOperations settings;
  private final ServerOperations server;
  private final MaintenanceJobs jobs;
  private volatile Maintenance maintenance;

  /**
   * Creates the adapter without touching the data directory.
   *
   * @param peers the other data members. Only these may replicate from here and have slots
   * @param health receives the results of the maintenance jobs
   * @throws IllegalArgumentException if a setting cannot be used; the message names it
   */
  public JdbcPostgres(
      MemberId me, PostgresSettings initial, List<Upstream> peers, JobHealth health) {
    files = Installation.of(me, initial, peers);
    sql = Connections.of(files);
    process = ServerProcess.of(files, sql);
    ReplicationSlots slots = ReplicationSlots.of(files, sql, peers);
    directory = new DirectoryOperations(files, sql, process, slots);
    replication = new ReplicationOperations(files, sql, process, slots);
    diagnostics = new DiagnosticOperations(files, sql, process, replication);
    settings = new SettingsOperations(files, sql, process, replication);
    jobs = new MaintenanceJobs(files, sql, process, slots, replication, directory.attempts, health);
    OwnSessions ownSessions =
        new OwnSessions(
            sql.sessions(),
            process.postmaster(),
            List.of(
                sql.questions()::closeIfIdle,
                sql.maintenance()::closeIfIdle,
                sql.urgent()::closeIfIdle,
                replication.query::closeIfIdle,
                diagnostics.probes::closeIfIdle,
                jobs.textIndexes::interrupt));
    server =
        new ServerOperations(
            files,
            sql,
            process,
            slots,
            replication,
            directory,
            ownSessions,
            jobs.textIndexes::progress);
    maintenance = jobs.create();
  }

  /** Returns the parts of this server that add-ons may use. */
  public ServerContext context() {
    return new AddOnAccess(files, sql, process, diagnostics);
  }

  /** Registers an add-on's extension of this server. Call this before the server is started. */
  public void extend(ServerExtension extension) {
    files.extensions().add(extension);
    maintenance = jobs.create();
  }

  /** Returns the work that needs an actor of its own, including that of the extensions. */
  public List<PeriodicJob.Plan> backgroundJobs() {
    Stream<LongJob> longJobs =
        Stream.concat(
            Stream.of(jobs.textIndexes.job(), jobs.deletion, server.afterPromotion),
            files.extensions().stream().flatMap(it -> it.longJobs().stream()));
    return Stream.concat(
            longJobs.map(LongJob::plan),
            Stream.of(directory.attempts.job(), process.postmaster().logFilesJob()))
        .toList();
  }

  @Override
  public Directory directory() {
    return directory;
  }

  @Override
  public Server server() {
    return server;
  }

  @Override
  public Replication replication() {
    return replication;
  }

  @Override
  public Diagnostics diagnostics() {
    return diagnostics;
  }

  @Override
  public Settings settings() {
    return settings;
  }

  @Override
  public CompletionStage<Void> runMaintenance() {
    return maintenance.run();
  }
}
