package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.Bundle;
import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.SettingsException;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Adds a cluster to a shared arbiter. */
@Command(
    name = "add",
    description = {
      "Adds a cluster to this host's shared arbiter, without affecting its other" + " clusters.",
      "Only the certificates and the settings that an arbiter needs are taken"
          + " from the bundle. Hooks, directories and host settings are ignored."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 added, 1 refused (nothing was changed), 2 wrong usage."})
final class ArbiterAddCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Parameters(
      paramLabel = "BUNDLE",
      description =
          "The bundle that regent setup created for the cluster's arbiter"
              + " (arbiter.bundle), or - for standard input.")
  private String bundle = "";

  @Option(
      names = "--name",
      paramLabel = "NAME",
      description = "The cluster's name on this arbiter. Default: the cluster's own name")
  private @Nullable String name;

  @Option(
      names = "--folder",
      paramLabel = "FOLDER",
      description = "The arbiter's cluster directory. Default: ${DEFAULT-VALUE}")
  private Path folder = Path.of(ArbiterCommand.FOLDER);

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    try (InputStream in = bundle.equals("-") ? System.in : Files.newInputStream(Path.of(bundle))) {
      ClusterFile added =
          Bundle.read(new BufferedInputStream(in)).unpack(new ClusterFiles(folder), name);
      CommandOutput.line(
          spec,
          json
              ? Json.line(new ClusterOutput(added.name()))
              : "%s is added: regent status --all will show it in a few seconds"
                  .formatted(added.name()));
      return ExitStatus.OK;
    } catch (IOException | SettingsException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
