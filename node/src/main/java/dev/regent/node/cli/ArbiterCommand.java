package dev.regent.node.cli;

import dev.regent.node.cli.command.ArbiterPage;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.OwnerOnly;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Runs one arbiter for many clusters. */
@Command(
    name = "arbiter",
    description = {
      "Runs the arbiters of many clusters in one process: one for each file NAME.conf in FOLDER.",
      "Such a file is an ordinary application.conf; the cluster's own will do. Files may come and go "
          + "while the arbiter runs."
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
      "Certificates and record of a cluster are in FOLDER/NAME/tls and FOLDER/NAME/witness, unless "
          + "its file names other folders. Each cluster needs ports of its own for its arbiter.",
      "Exit status: 0 stopped, 1 the folder cannot be used, or another process has it."
    })
final class ArbiterCommand implements Callable<Integer> {
  /** Where clusters are, unless something else is said. */
  static final String FOLDER = "/var/lib/regent/clusters";

  private static final int ROOT = 0;

  private final NodeEntry node;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "FOLDER",
      arity = "0..1",
      defaultValue = FOLDER,
      description = "The folder with a file for each cluster. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of(FOLDER);

  @Option(
      names = "--page",
      paramLabel = "HOST:PORT",
      defaultValue = ArbiterPage.DEFAULT,
      description =
          "Where all clusters are shown, to everybody who reaches it: a page, /metrics for "
              + "Prometheus, and what regent status --all asks. Default: ${DEFAULT-VALUE}")
  private String page = ArbiterPage.DEFAULT;

  ArbiterCommand(NodeEntry node) {
    this.node = node;
  }

  @Override
  public Integer call() throws Exception {
    InetSocketAddress address =
        ArbiterPage.address(page)
            .orElseThrow(
                () ->
                    new ParameterException(
                        spec.commandLine(), "--page %s: HOST:PORT is expected".formatted(page)));
    if (folder.equals(Path.of(FOLDER)) && Files.isWritable(folder.resolveSibling(""))) {
      OwnerOnly.makeFolder(folder); // In a container's new volume there is nothing.
    }
    if (!Files.isDirectory(folder)) {
      return ExitStatus.notDone(spec, folder + " is no folder");
    }
    if (owner(Path.of("/proc/self")) == ROOT && owner(folder) != ROOT) {
      return ExitStatus.notDone(
          spec,
          "%s belongs to %s, who could not read what root writes there: run this as that user"
              .formatted(folder, Files.getOwner(folder).getName()));
    }
    try {
      return node.runArbiter(folder.toAbsolutePath(), address);
    } catch (BindException e) {
      return ExitStatus.notDone(spec, "--page %s: %s".formatted(page, e.getMessage()));
    } catch (IOException e) {
      return ExitStatus.notDone(
          spec, e instanceof FileSystemException ? e.toString() : String.valueOf(e.getMessage()));
    }
  }

  private static int owner(Path file) throws IOException {
    return (int) Files.getAttribute(file, "unix:uid");
  }
}
