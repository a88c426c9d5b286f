package dev.regent.node.cli;

import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Printed;
import dev.regent.node.pooler.Endpoint;
import dev.regent.node.pooler.Follower;
import dev.regent.node.pooler.PoolerSettings;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs PgBouncer on an application host. That host needs neither a member nor its configuration.
 */
@Command(
    name = "pooler",
    description = {
      "Runs PgBouncer for the applications on this host. During a switchover it"
          + " holds their queries briefly instead of disconnecting them.",
      "The command reads these files in FOLDER: members (one MEMBER per line),"
          + " passwords (one file per role), tls/authority.crt (to verify the servers),"
          + " tls/member.crt and tls/member.key (for clients that use TLS), and"
          + " pgbouncer.ini (your own PgBouncer settings)."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 1 PgBouncer cannot run, 2 wrong usage."})
final class PoolerCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "MEMBER",
      arity = "0..*",
      description =
          "A data member: HOST, HOST:PORT or HOST:PORT:STATUS-PORT. Default: the"
              + " entries in the file members")
  private List<String> members = List.of();

  @Option(
      names = "--folder",
      defaultValue = "/etc/regent-pooler",
      description = "The configuration directory. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of("");

  @Option(
      names = "--listen",
      paramLabel = "ADDRESS",
      defaultValue = "localhost",
      description =
          "The listen address for clients, or * for all addresses. Default:" + " ${DEFAULT-VALUE}")
  private String listen = "";

  @Option(
      names = "--port",
      defaultValue = "6432",
      description = "The port for clients. Default: ${DEFAULT-VALUE}")
  private int port;

  @Option(
      names = "--run",
      paramLabel = "FOLDER",
      defaultValue = "/run/postgresql",
      description =
          "The directory for PgBouncer's runtime files and Unix socket. Default:"
              + " ${DEFAULT-VALUE}")
  private Path run = Path.of("");

  @Override
  public Integer call() throws InterruptedException {
    if (!Follower.canRun()) {
      return ExitStatus.notDone(spec, "pgbouncer is not installed: run apt install pgbouncer");
    }
    try {
      endpoints();
    } catch (IllegalArgumentException | IOException e) {
      throw new ParameterException(spec.commandLine(), Failures.describe(e), e);
    }
    try {
      PoolerSettings settings =
          new PoolerSettings(folder.toAbsolutePath(), run.toAbsolutePath(), listen, port);
      new Follower(this::endpoints, settings, line -> Printed.line(spec, line)).run();
      return ExitStatus.OK;
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }

  private List<Endpoint> endpoints() throws IOException {
    Path file = folder.resolve("members");
    List<String> written =
        members.isEmpty() && Files.isReadable(file)
            ? Files.readAllLines(file).stream().filter(line -> !line.isBlank()).toList()
            : members;
    if (written.isEmpty()) {
      throw new IllegalArgumentException(
          "no members were specified: list them as arguments or in " + file);
    }
    return written.stream().map(Endpoint::parse).toList();
  }
}
