package dev.regent.node.addon.setup.unlisted;

import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.debian.HandBack;
import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupRecord;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.FormerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records an {@link UnlistedServer} that setup has stopped to give its port to the member, so that
 * an undo can start it again. Its unit stays enabled, but a drop-in keeps it from starting while
 * this machine is a member.
 */
public record TakenServer(Host host, Stored stored) implements FormerServer {
  private static final SetupRecord<Stored> RECORD =
      new SetupRecord<>("taken-server.json", Stored.class);
  private static final String DROP_IN = "regent.conf";
  private static final String OPTIONS = "postmaster.opts";

  /** A shutdown checkpoint or a recovery can take far longer than pg_ctl's default of a minute. */
  private static final String TIMEOUT = "--timeout=3600";

  /**
   * The content of the record.
   *
   * @param unit its systemd unit; empty if it was started with {@code pg_ctl}
   * @param options the contents of its {@code postmaster.opts}
   * @param log the file to which it wrote its standard error
   */
  public record Stored(
      String version, String data, String programs, String unit, String options, String log) {}

  /** Returns the server that an earlier setup has taken over. */
  public static Optional<TakenServer> find(Host host) throws IOException {
    return RECORD.find(host).map(it -> new TakenServer(host, it));
  }

  /** Stops the server and blocks its unit. Blocks until PostgreSQL has stopped. */
  public static void take(Host host, UnlistedServer server) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    Path errors = server.process().file("fd/2");
    Stored taken =
        new Stored(
            server.version(),
            server.data().toString(),
            server.programs().toString(),
            server.unit().orElse(""),
            postgres.read(server.data().resolve(OPTIONS)).orElse(""),
            Files.isRegularFile(errors) ? Files.readSymbolicLink(errors).toString() : "/dev/null");
    RECORD.write(host, taken);
    if (taken.unit.isEmpty()) {
      new TakenServer(host, taken).control("stop", "--mode=fast").orFail();
      host.say("Regent now runs PostgreSQL: remove any script or cron job that starts it.");
      return;
    }
    Units units = new Units(host);
    units.writeDropIn(
        taken.unit,
        DROP_IN,
        "# Added by regent setup, because Regent runs PostgreSQL.\n[Unit]\nConditionPathExists=!%s\n"
            .formatted(host.configuration(ClusterConfiguration.FILE)));
    units.control("stop", taken.unit);
    host.say(
        "PostgreSQL's unit %s no longer starts, because Regent now runs PostgreSQL. Removing the"
            + " regent package reverts that.",
        taken.unit);
  }

  @Override
  public void restart(boolean wasActive) throws IOException {
    start();
  }

  @Override
  public void handBack(Path memberData) throws IOException {
    Path directory = Path.of(stored.data);
    new Subdirectory(host, directory).leave();
    Optional<String> found = new PostgresUser(host).read(directory.resolve(VersionFile.NAME));
    if (found.isPresent() && HandBack.isAdopted(directory)) {
      restoreConfiguration(directory);
      HandBack.makeStandby(host, Path.of(stored.programs), directory);
      host.say(
          "%1$s is read-only, because another member may have accepted writes. Only if you are"
              + " sure that none has, run as postgres: %2$s/pg_ctl promote -D %1$s",
          stored.data, stored.programs);
    }
    if (!stored.unit.isEmpty()) {
      Files.deleteIfExists(new Units(host).dropIns(stored.unit).resolve(DROP_IN));
    }
    if (found.map(String::strip).equals(Optional.of(stored.version))) {
      start();
    } else {
      host.say(
          "%s was upgraded or removed, so PostgreSQL %s stays stopped.",
          stored.data, stored.version);
    }
    RECORD.forget(host);
  }

  private void restoreConfiguration(Path directory) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    for (String name :
        List.of(FormerConfiguration.MAIN, FormerConfiguration.HOSTS, "pg_ident.conf")) {
      Optional<String> original =
          postgres.read(directory.resolve(FormerConfiguration.FOLDER).resolve(name));
      if (original.isPresent()) {
        postgres.write(directory.resolve(name), original.get());
      }
    }
  }

  /** Starts the server unless it is running, and reports the result. */
  private void start() throws IOException {
    if (!stored.unit.isEmpty()) {
      new Units(host).startAgain(stored.unit);
    } else if (!control("status").succeeded()) {
      // Unlike "start", "restart" takes the server's command line from this file.
      new PostgresUser(host).write(Path.of(stored.data, OPTIONS), stored.options);
      Programs.Result result = control("restart", "--log=" + stored.log);
      host.say(
          "PostgreSQL in %s %s",
          stored.data,
          result.succeeded() ? "is running again." : "failed to start: " + result.errors().strip());
    }
  }

  private Programs.Result control(String... arguments) throws IOException {
    Stream<String> command =
        Stream.of(stored.programs + "/pg_ctl", "--pgdata=" + stored.data, TIMEOUT);
    return new PostgresUser(host).run(Stream.concat(command, Stream.of(arguments)).toArray());
  }
}
