package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.Ownership;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs a shared arbiter, which serves many clusters in one process. */
@Command(
    name = "arbiter",
    description = {
      "Runs a shared arbiter: one process that is the arbiter of many clusters. Each file"
          + " NAME.conf in FOLDER configures one cluster.",
      "Each file is an ordinary application.conf; you can use the cluster's own."
          + " You can add and remove files while the arbiter is running."
    },
    subcommands = {
      ArbiterAddCommand.class,
      ArbiterRemoveCommand.class,
      ArbiterMoveCommand.class,
      ArbiterReceiveCommand.class
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "A cluster's certificates are in FOLDER/NAME/tls and its witness record is"
          + " in FOLDER/NAME/witness, unless its file names other directories. Each"
          + " cluster needs its own ports on the arbiter.",
      "Exit status: 0 stopped, 1 FOLDER is unusable or is in use by another arbiter."
    })
public final class ArbiterCommand implements Callable<Integer> {
  /** The default directory of the clusters' configuration files. */
  static final String FOLDER = "/var/lib/regent/clusters";

  /** Runs the arbiter until it stops, and returns the exit status. */
  @FunctionalInterface
  public interface Runner {
    int run(ClusterFiles clusters, InetSocketAddress page) throws IOException, InterruptedException;
  }

  private final Runner runner;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FOLDER",
      arity = "0..1",
      description =
          "The directory with a configuration file for each cluster. Default:"
              + " ${DEFAULT-VALUE}")
  private Path folder = Path.of(FOLDER);

  @Option(
      names = "--page",
      paramLabel = "HOST:PORT",
      description =
          "The listen address for the web UI, for /metrics and for regent status"
              + " --all. There is no authentication. Default: ${DEFAULT-VALUE}")
  private String page = FleetClient.DEFAULT;

  public ArbiterCommand(Runner runner) {
    this.runner = runner;
  }

  @Override
  public Integer call() throws Exception {
    InetSocketAddress address =
        FleetClient.address(page)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(), "--page %s: expected HOST:PORT".formatted(page)));
    if (folder.equals(Path.of(FOLDER)) && Files.isWritable(folder.resolveSibling(""))) {
      OwnerOnly.makeFolder(folder); // A new container volume does not contain the directory yet.
    }
    if (!Files.isDirectory(folder)) {
      return ExitStatus.notDone(spec, folder + " is not a directory");
    }
    if (Ownership.ofProcess() == Ownership.ROOT && Ownership.of(folder) != Ownership.ROOT) {
      return ExitStatus.notDone(
          spec,
          ("%s belongs to %s, so run this command as that user."
                  + " Files created by root would be unreadable for that user")
              .formatted(folder, Files.getOwner(folder).getName()));
    }
    try {
      return runner.run(new ClusterFiles(folder.toAbsolutePath()), address);
    } catch (BindException e) {
      return ExitStatus.notDone(spec, "--page %s: %s".formatted(page, e.getMessage()));
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
