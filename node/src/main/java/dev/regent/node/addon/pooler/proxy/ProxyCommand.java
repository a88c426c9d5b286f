package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.CommonOptions;
import dev.regent.node.addon.pooler.polling.MemberSource;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Runs the TCP proxy on an application server, which needs no member and no configuration. */
@Command(
    name = "proxy",
    description = {
      "Runs a TCP proxy that gives applications one address for the primary and one for a standby.",
      "Sessions, authentication and TLS work as on a direct connection. During a failover, new "
          + "connections wait for the new primary."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 1 the proxy cannot run, 2 wrong usage."})
public final class ProxyCommand implements Callable<Integer> {
  private static final Duration MAX_WAIT = Duration.ofSeconds(30);
  private static final Duration FALLBACK_AFTER = Duration.ofSeconds(10);
  private static final int MAX_PORT = 65_535;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description =
          "The directory that contains the member list, a file named members. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of("/etc/regent-pooler");

  @Mixin private CommonOptions common = new CommonOptions();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "The port for the primary. Default: ${DEFAULT-VALUE}")
  private int port = 6433;

  @Option(
      names = "--read-port",
      paramLabel = "PORT",
      description = "The port for a standby, or 0 for none. Default: ${DEFAULT-VALUE}")
  private int readPort = 6434;

  @Option(
      names = "--max-lag",
      paramLabel = "SECONDS",
      description =
          "The read port avoids a standby whose data may be older than this; 0 for no limit."
              + " Default: ${DEFAULT-VALUE}")
  private int maxLag = 10;

  @Override
  public Integer call() throws InterruptedException {
    if (port < 1 || port > MAX_PORT || readPort < 0 || readPort > MAX_PORT) {
      throw new ParameterException(spec.commandLine(), "a port must be between 1 and " + MAX_PORT);
    }
    if (maxLag < 0) {
      throw new ParameterException(spec.commandLine(), "--max-lag: must be 0 or more (seconds)");
    }
    MemberSource source = common.members(spec, folder);
    Proxy.Settings settings =
        new Proxy.Settings(
            common.listen(), port, readPort, MAX_WAIT, FALLBACK_AFTER, Duration.ofSeconds(maxLag));
    try (Proxy proxy = new Proxy(source, settings, line -> CommandOutput.line(spec, line))) {
      proxy.listen();
      proxy.run();
      return ExitStatus.OK;
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
