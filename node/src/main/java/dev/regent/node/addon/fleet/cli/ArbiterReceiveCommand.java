package dev.regent.node.addon.fleet.cli;

import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.addon.fleet.clusters.MoveReceiver;
import dev.regent.node.addon.fleet.clusters.RemoteDestination;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.runtime.Failures;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The destination side of {@link ArbiterMoveCommand}. It is started through SSH. */
@Command(
    name = "receive",
    hidden = true,
    description = "Receives the clusters that regent arbiter move sends from another host.",
    mixinStandardHelpOptions = true)
final class ArbiterReceiveCommand implements Callable<Integer> {
  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(names = "--folder", paramLabel = "FOLDER")
  private Path folder = Path.of(ArbiterCommand.FOLDER);

  @Override
  public Integer call() {
    ClusterFiles clusters = new ClusterFiles(folder.toAbsolutePath());
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    Writer out = new OutputStreamWriter(System.out, StandardCharsets.UTF_8);
    try {
      RemoteDestination.serve(
          in, out, new MoveReceiver(clusters, new LocalArbiter(clusters, true)));
      return ExitStatus.OK;
    } catch (IOException e) {
      return ExitStatus.notDone(spec, Failures.describe(e));
    }
  }
}
