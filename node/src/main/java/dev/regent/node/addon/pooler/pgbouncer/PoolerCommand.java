package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.polling.CommonOptions;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** Runs PgBouncer on an application server, which needs no member and no configuration. */
@Command(
    name = "pooler",
    description = {
      "Runs PgBouncer in transaction mode and points it at the primary. During a switchover, its "
          + "clients wait briefly instead of getting errors. SET, LISTEN and session-level advisory locks fail with an error: applications that use them need regent proxy instead.",
      "FOLDER may contain: members (one MEMBER per line), passwords/ROLE (one file per role), "
          + "tls/authority.crt (to verify the servers), tls/member.crt and tls/member.key (for "
          + "clients that use TLS), and pgbouncer.ini (your own PgBouncer settings)."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 1 the pooler cannot run, 2 wrong usage."})
public final class PoolerCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--folder",
      description = "The configuration directory. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of("/etc/regent-pooler");

  @Mixin private CommonOptions common = new CommonOptions();

  @Option(names = "--port", description = "The port for clients. Default: ${DEFAULT-VALUE}")
  private int port = 6432;

  @Option(
      names = "--run",
      paramLabel = "FOLDER",
      description =
          "The directory for the generated files and PgBouncer's Unix socket. Default: ${DEFAULT-VALUE}")
  private Path run = Path.of("/run/postgresql");

  @Option(
      names = "--ini",
      paramLabel = "FILE",
      description =
          "A second file with PgBouncer settings, read after FOLDER/pgbouncer.ini if it exists.")
  private @Nullable Path ini;

  @Override
  public Integer call() throws InterruptedException {
    Optional<Path> program = Follower.findProgram();
    if (program.isEmpty()) {
      return ExitStatus.notDone(spec, "PgBouncer is not installed: run apt install pgbouncer");
    }
    MemberSource source = common.members(spec, folder);
    PoolerSettings settings =
        new PoolerSettings(
            folder.toAbsolutePath(),
            Optional.ofNullable(ini).map(Path::toAbsolutePath),
            run.toAbsolutePath(),
            common.listen(),
            port,
            Redirect.INHERIT);
    try {
      Follower follower =
          Follower.of(program.get(), source, settings, line -> CommandOutput.line(spec, line));
      Runnable cancelStop = Threads.onShutdown("stop", follower::stop);
      try {
        follower.run();
      } finally { // After an error, PgBouncer keeps serving its clients.
        cancelStop.run();
      }
      return ExitStatus.OK;
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
