package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Removes a cluster from a shared arbiter. */
@Command(
    name = "remove",
    description = {
      "Removes a cluster from this host's shared arbiter, without affecting its"
          + " other clusters.",
      "The cluster still lists the arbiter as a member. Run regent remove in"
          + " that cluster to remove it there too."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 removed, 1 there is no such cluster, 2 wrong usage."})
final class ArbiterRemoveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(paramLabel = "NAME", description = "The cluster's name on this arbiter.")
  private String name = "";

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description = "The arbiter's cluster directory. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of(ArbiterCommand.FOLDER);

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    ClusterFiles clusters = new ClusterFiles(folder);
    try {
      if (!clusters.versions().containsKey(name)) {
        return ExitStatus.notDone(
            spec,
            "unknown cluster %s; this arbiter has: %s"
                .formatted(name, String.join(", ", clusters.versions().keySet())));
      }
      Durable.delete(clusters.file(name));
      Path home = clusters.home(name);
      CommandOutput.line(
          spec,
          json
              ? Json.line(new ClusterOutput(name))
              : "%s is removed%s"
                  .formatted(
                      name,
                      Files.exists(home)
                          ? "; its certificates and witness record are still in " + home
                          : ""));
      return ExitStatus.OK;
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
