package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Rehearses an upgrade while the old server is running: runs the real {@code pg_upgrade} on a
 * {@link CatalogCopy}, and starts the result with the operator's settings.
 */
final class Rehearsal {
  /** The part of the downtime that is not rehearsed: the shutdown, the start and the promotion. */
  private static final Duration RESTART = Duration.ofSeconds(2);

  private final PostgresSettings settings;
  private final Sessions sessions;
  private final RunningServer server;
  private final Consumer<String> progress;
  private Optional<Duration> downtime = Optional.empty();

  Rehearsal(
      PostgresSettings settings,
      Sessions sessions,
      RunningServer server,
      Consumer<String> progress) {
    this.settings = settings;
    this.sessions = sessions;
    this.server = server;
    this.progress = progress;
  }

  /** Returns the estimated downtime; empty unless {@code pg_upgrade} has succeeded. */
  Optional<Duration> downtime() {
    return downtime;
  }

  /**
   * Runs the rehearsal in a temporary folder, and returns the problem that stopped it.
   *
   * @param starts whether to start the result, which is pointless if a setting is known to be wrong
   */
  List<Finding> run(Commands old, NewPrograms next, boolean starts) throws Exception {
    Path folder = new SideFolder(next.data()).rehearsal();
    Path copy = folder.resolve("old");
    Path upgraded = folder.resolve("new");
    try {
      progress.accept("copying the catalogs");
      new CatalogCopy(next.data(), sessions, copy).create(old);
      EmptyCluster.create(next.commands(), next.major(), upgraded, copy, server, List.of());
      progress.accept("running pg_upgrade on the copy");
      List<Finding> findings =
          upgrade(
              new PgUpgrade(
                  server,
                  new PgUpgrade.Side(old.folder(), copy),
                  new PgUpgrade.Side(next.commands().folder(), upgraded),
                  folder));
      return findings.isEmpty() && starts ? start(next, upgraded) : findings;
    } finally {
      Processes.end(copy);
      Processes.end(upgraded);
      Durable.deleteTree(folder);
    }
  }

  private List<Finding> upgrade(PgUpgrade upgrade) throws Exception {
    long begin = System.nanoTime();
    try {
      upgrade.run(List.of());
    } catch (PostgresException e) {
      return List.of(UpgradeFindings.ofPgUpgrade(String.valueOf(e.getMessage())));
    }
    downtime = Optional.of(RESTART.plusNanos(System.nanoTime() - begin));
    return List.of();
  }

  private List<Finding> start(NewPrograms next, Path upgraded) throws Exception {
    new Configuration(new MemberId("rehearsal"), settings, List.of())
        .generate(upgraded, next.major(), ControlFile.of(upgraded).limits());
    Durable.write(upgraded.resolve("regent.runtime.conf"), "");
    try {
      new SingleUserServer(next.commands(), upgraded).run("template1", List.of());
      return List.of();
    } catch (PostgresException e) {
      return List.of(
          UpgradeFindings.obstacle(
              ProblemCode.UPGRADE_SETTING_REJECTED,
              "PostgreSQL %d does not start with this member's settings: %s"
                  .formatted(
                      next.major(),
                      String.valueOf(e.getMessage())
                          .replace(upgraded.toString(), next.data().toString())),
              "correct the setting in regent.postgres.settings or in the file that the message"
                  + " names, on every data member"));
    }
  }
}
