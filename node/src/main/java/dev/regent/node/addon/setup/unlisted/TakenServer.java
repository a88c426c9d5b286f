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
import dev.regent.node.database.config.FormerConfiguration;
import dev.regent.node.disk.VersionFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An {@link UnlistedServer} whose port the member uses, and how to start it again. Its unit stays
 * enabled, but a drop-in keeps it from starting while this machine is a member.
 *
 * @param unit its systemd unit; empty if it was started with {@code pg_ctl}
 * @param options the contents of its {@code postmaster.opts}
 * @param log the file to which it wrote its standard error
 */
public record TakenServer(
    String version, String data, String programs, String unit, String options, String log)
    implements FormerServer {
  private static final SetupRecord<TakenServer> RECORD =
      new SetupRecord<>("taken-server.json", TakenServer.class);
  private static final String DROP_IN = "regent.conf";
  private static final String OPTIONS = "postmaster.opts";

  /** A shutdown checkpoint or a recovery can take far longer than pg_ctl's default of a minute. */
  private static final String TIMEOUT = "--timeout=3600";

  /** Returns the server that an earlier setup has taken over. */
  public static Optional<TakenServer> find(Host host) throws IOException {
    return RECORD.find(host);
  }

  /** Stops the server and blocks its unit. Blocks until PostgreSQL has stopped. */
  public static void take(Host host, UnlistedServer server) throws IOException {
    PostgresUser postgres = new PostgresUser(host);
    Path errors = server.process().file("fd/2");
    TakenServer taken =
        new TakenServer(
            server.version(),
            server.data().toString(),
            server.programs().toString(),
            server.unit().orElse(""),
            postgres.read(server.data().resolve(OPTIONS)).orElse(""),
            Files.isRegularFile(errors) ? Files.readSymbolicLink(errors).toString() : "/dev/null");
    RECORD.write(host, taken);
    if (taken.unit.isEmpty()) {
      taken.control(host, "stop", "--mode=fast").orFail();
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
  public void restart(Host host, boolean wasActive) throws IOException {
    start(host);
  }

  @Override
  public void handBack(Host host) throws IOException {
    Path directory = Path.of(data);
    new Subdirectory(host, directory).leave();
    Optional<String> found = new PostgresUser(host).read(directory.resolve(VersionFile.NAME));
    if (found.isPresent() && HandBack.isAdopted(directory)) {
      restoreConfiguration(host, directory);
      HandBack.makeStandby(host, Path.of(programs), directory);
      host.say(
          "%1$s is read-only, because another member may have accepted writes. Only if you are"
              + " sure that none has, run as postgres: %2$s/pg_ctl promote -D %1$s",
          data, programs);
    }
    if (!unit.isEmpty()) {
      Files.deleteIfExists(new Units(host).dropIns(unit).resolve(DROP_IN));
    }
    if (found.map(String::strip).equals(Optional.of(version))) {
      start(host);
    } else {
      host.say("%s was upgraded or removed, so PostgreSQL %s stays stopped.", data, version);
    }
    RECORD.forget(host);
  }

  private static void restoreConfiguration(Host host, Path directory) throws IOException {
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
  private void start(Host host) throws IOException {
    if (!unit.isEmpty()) {
      new Units(host).startAgain(unit);
    } else if (!control(host, "status").succeeded()) {
      // Unlike "start", "restart" takes the server's command line from this file.
      new PostgresUser(host).write(Path.of(data, OPTIONS), options);
      Programs.Result result = control(host, "restart", "--log=" + log);
      host.say(
          "PostgreSQL in %s %s",
          data,
          result.succeeded() ? "is running again." : "failed to start: " + result.errors().strip());
    }
  }

  private Programs.Result control(Host host, String... arguments) throws IOException {
    Stream<String> command = Stream.of(programs + "/pg_ctl", "--pgdata=" + data, TIMEOUT);
    return new PostgresUser(host).run(Stream.concat(command, Stream.of(arguments)).toArray());
  }
}
