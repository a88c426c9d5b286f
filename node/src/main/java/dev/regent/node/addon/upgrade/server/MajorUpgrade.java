package dev.regent.node.addon.upgrade.server;

import dev.regent.node.addon.api.ServerExtension;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.DataDirectory;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.process.Commands;
import dev.regent.node.postgres.process.InstalledVersions;
import dev.regent.node.postgres.process.Processes;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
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
  /** Only a backstop: the upgrade policy cancels the upgrade much earlier if it takes too long. */
  private static final Duration TIMEOUT = Duration.ofDays(1);

  /** Background workers of extensions must not change data during the upgrade. */
  private static final String WITHOUT_WORKERS = "-c max_worker_processes=0";

  private final MemberId me;
  private final DataFolder folder;
  private final InstalledVersions versions;
  private final Configuration configuration;
  private final PersistentSession postgres;

  private volatile @Nullable Commands running;
  private Optional<Copy> prepared = Optional.empty();

  public MajorUpgrade(
      MemberId me,
      DataFolder folder,
      InstalledVersions versions,
      Configuration configuration,
      PersistentSession postgres) {
    this.me = me;
    this.folder = folder;
    this.versions = versions;
    this.configuration = configuration;
    this.postgres = postgres;
  }

  /** Creates the new, empty database system while the old server is still running. */
  @Override
  public synchronized void prepare(int major) throws Exception {
    Commands next = programs(major);
    RunningServer server = RunningServer.ask(postgres);
    // The upgrade check has already looked for these obstacles, but the database may have changed
    // since.
    Query query = sql -> postgres.ask(sql, Session.Reader::texts);
    int from = folder.binariesMajorVersion();
    requireNone(OwnSubscriptions.obstacles(from, query));
    folder.side.clearUpgrade();
    Copy copy = CopyFile.fresh(me);
    List<String> wal =
        folder.side.walOf(copy).map(place -> List.of("--waldir=" + place)).orElse(List.of());
    EmptyCluster.create(next, major, folder.side.upgrade, folder.data, server, wal);
    // This is checked last, so that it runs as close to the shutdown as possible.
    requireNone(UnconsumedChanges.obstacles(folder.data, query));
    prepared = Optional.of(copy);
  }

  private static void requireNone(List<Finding> obstacles) {
    if (!obstacles.isEmpty()) {
      Finding first = obstacles.getFirst();
      throw new PostgresException(first.problem() + ": " + first.remedy());
    }
  }

  private Commands programs(int major) {
    return new Commands(
        versions
            .folder(major)
            .orElseThrow(
                () ->
                    new PostgresException(
                        "PostgreSQL %d is not installed here: it was not found in %s"
                            .formatted(major, versions.searchPath(major)))));
  }

  /**
   * Upgrades the stopped server's data, and describes the upgraded directory, which does not
   * replace the data directory yet. After a failure, call {@code restore()} on {@link
   * DataFolder#side} to make the old directory usable again.
   */
  @Override
  public synchronized DataDirectory.Present complete(int major) throws Exception {
    Copy copy =
        prepared.orElseThrow(
            () -> new PostgresException("the new database system has not been prepared"));
    prepared = Optional.empty();
    Path made = folder.side.upgrade;
    Path work = folder.side.createUpgradeFolder();
    Commands next = programs(major).in(work);
    running = next;
    try {
      next.run(TIMEOUT, command(next, made, work));
    } catch (PostgresException e) {
      killServer();
      throw new PostgresException(CheckOutput.reason(String.valueOf(e.getMessage())), e);
    } finally {
      running = null;
    }
    OldFiles.link(folder.data, made);
    // The new server waits for a synchronous standby from its first start, so that no commit is
    // acknowledged before the cluster state contains the new database system.
    String standbys = configuration.runtime(folder.data).synchronousStandbyNames();
    configuration.changeRuntime(made, old -> RuntimeSettings.EMPTY.waitingFor(standbys, ""));
    configuration.generate(made, major, ControlFile.of(made).limits());
    Durable.write(made.resolve(AfterUpgrade.MARK), "");
    new CopyFile(me, made).write(copy);
    ControlFile control = ControlFile.of(made);
    FirstWrite.begin(made, control);
    return new DataDirectory.Present(
        control.systemId(),
        major,
        Optional.of(copy),
        control.timeline(),
        Optional.empty(),
        Map.of());
  }

  private List<String> command(Commands next, Path made, Path work) {
    int port = configuration.port();
    return new ArrayList<>(
        List.of(
            "pg_upgrade",
            "--link",
            "--jobs=" + Runtime.getRuntime().availableProcessors(),
            "--old-bindir=" + versions.commands().folder(),
            "--new-bindir=" + next.folder(),
            "--old-datadir=" + folder.data,
            "--new-datadir=" + made,
            "--old-options=" + WITHOUT_WORKERS,
            "--new-options=" + WITHOUT_WORKERS,
            "--old-port=" + port,
            // pg_upgrade requires two different ports. The new port is used only in the name of a
            // Unix socket.
            "--new-port=" + (port == 1 ? 2 : port - 1),
            "--socketdir=" + work,
            "--username=postgres"));
  }

  /** Kills {@code pg_upgrade} and the servers that it started. May be called from any thread. */
  public void cancel() throws Exception {
    Commands current = running;
    if (current != null) {
      current.cancel();
      killServer();
    }
  }

  /**
   * Kills the new version's server. {@code pg_upgrade} starts that server with {@code pg_ctl}, so
   * the server is not its descendant and survives when {@code pg_upgrade} is killed. The old
   * version's server needs no special handling, because it runs in the data directory and is killed
   * with the other processes there.
   */
  private void killServer() throws Exception {
    Processes.end(folder.side.upgrade);
  }
}
