package dev.regent.node.addon.upgrade.server;

import dev.regent.node.addon.upgrade.after.AfterUpgrade;
import dev.regent.node.addon.upgrade.after.FirstWrite;
import dev.regent.node.addon.upgrade.after.RemainingWork;
import dev.regent.node.api.ServerContext;
import dev.regent.node.api.ServerExtension;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Upgrades this member's data directory to another major version with {@code pg_upgrade --link}.
 * The new directory is created next to the old one and shares its files, so neither the time nor
 * the disk space depends on the amount of data.
 */
public final class MajorUpgrade implements ServerExtension.Replacement {
  /**
   * If the server is not shut down within this time after {@code drain}, the upgrade counts as
   * cancelled and writers are admitted again.
   */
  private static final Duration SHUTDOWN_DELAY = Duration.ofSeconds(5);

  private final MemberId me;
  private final DataFolder folder;
  private final InstalledVersions versions;
  private final ServerContext member;
  private final Sessions sessions;
  private final Consumers consumers;
  private final WriterBlock writers;

  private volatile @Nullable PgUpgrade running;
  private Optional<Prepared> prepared = Optional.empty();

  /** The logical replication slots as they were last seen before the shutdown. */
  private List<LogicalSlot> slots = List.of();

  private record Prepared(Copy copy, RunningServer server) {}

  MajorUpgrade(MemberId me, ServerContext server) {
    this.me = me;
    this.folder = server.folder();
    this.versions = server.versions();
    this.member = server;
    this.sessions = server.sessions();
    this.consumers = new Consumers(folder.data);
    this.writers = new WriterBlock(server);
  }

  /** Creates the new, empty database system while the old server is still running. */
  @Override
  public synchronized void prepare(int major) throws Exception {
    Commands next = new Commands(programs(major));
    RunningServer server = RunningServer.ask(sessions);
    folder.side.clearUpgrade();
    Copy copy = CopyFile.fresh(me);
    List<String> wal =
        folder.side.walOf(copy).map(place -> List.of("--waldir=" + place)).orElse(List.of());
    EmptyCluster.create(next, major, folder.side.upgrade, folder.data, server, wal);
    // The upgrade check may have been skipped or overridden, and the database may have changed.
    requireNone(OwnSubscriptions.obstacles(new AllDatabases(sessions)));
    try (Session session = sessions.open(RunningServer.TIMEOUT)) {
      requireNone(consumers.obstacles(session, Consumers.TIMEOUT));
      slots = LogicalSlot.all(session);
    }
    prepared = Optional.of(new Prepared(copy, server));
  }

  /**
   * Blocks writers, and waits until the logical replication consumers have confirmed the last
   * change. Fails if a prepared transaction exists. Does nothing on a server that has no logical
   * slots or subscriptions, and allows no prepared transactions.
   */
  @Override
  public synchronized void drain() throws Exception {
    sessions.resumeLogins();
    try (Session session = sessions.open(RunningServer.TIMEOUT)) {
      slots = LogicalSlot.all(session);
      if (slots.isEmpty()
          && !WriterBlock.hasSubscriptions(session)
          && session.text("show max_prepared_transactions").equals("0")) {
        return;
      }
      Duration delay = Duration.ZERO;
      try {
        writers.begin(session);
        requireNone(PreparedTransactions.obstacles(session));
        session.run("checkpoint"); // This flushes asynchronous commits too.
        requireNone(consumers.obstacles(session, Consumers.TIMEOUT));
        slots = LogicalSlot.all(session);
        delay = SHUTDOWN_DELAY;
      } finally {
        writers.endAfter(delay);
      }
    }
  }

  private static void requireNone(List<Finding> obstacles) {
    if (!obstacles.isEmpty()) {
      Finding first = obstacles.getFirst();
      throw new PostgresException(first.problem() + "; " + first.remedy());
    }
  }

  private Path programs(int major) {
    return versions
        .folder(major)
        .orElseThrow(
            () ->
                new PostgresException(
                    "PostgreSQL %d is not installed here: it was not found in %s"
                        .formatted(major, versions.searchPath(major))));
  }

  /**
   * Upgrades the stopped server's data, and describes the upgraded directory, which does not
   * replace the data directory yet. After a failure, call {@code restore()} on {@link
   * DataFolder#side} to make the old directory usable again.
   */
  @Override
  public synchronized DataDirectory.Present complete(int major) throws Exception {
    Prepared plan =
        prepared.orElseThrow(
            () -> new PostgresException("the new database system has not been prepared"));
    prepared = Optional.empty();
    consumers.requireConfirmed(slots);
    Path made = folder.side.upgrade;
    PgUpgrade upgrade =
        new PgUpgrade(
            plan.server(),
            new PgUpgrade.Side(versions.commands().folder(), folder.data),
            new PgUpgrade.Side(programs(major), made),
            folder.side.createUpgradeFolder());
    running = upgrade;
    try {
      upgrade.run(slots);
    } finally {
      running = null;
    }
    // The new server waits for a synchronous standby from its first start, so that no commit is
    // acknowledged before the cluster state contains the new database system.
    member.configureReplacement(made, major);
    ControlFile control = ControlFile.of(made);
    Durable.write(made.resolve(AfterUpgrade.MARK), "");
    RemainingWork.begin(made, new Commands(programs(major)), plan.server().major(), major);
    new CopyFile(me, made).write(plan.copy());
    FirstWrite.begin(made, control);
    return new DataDirectory.Present(
        control.systemId(),
        major,
        Optional.of(plan.copy()),
        control.timeline(),
        Optional.empty(),
        Map.of());
  }

  /**
   * Kills a running {@code pg_upgrade}, and keeps writers blocked. Called from any thread when the
   * server is stopped or killed.
   */
  void cancel() throws Exception {
    writers.keep();
    PgUpgrade current = running;
    if (current != null) {
      current.cancel();
    }
  }
}
