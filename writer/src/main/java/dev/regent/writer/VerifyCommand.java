package dev.regent.writer;

import dev.regent.writer.load.LoadRun;
import dev.regent.writer.load.LoadSettings;
import dev.regent.writer.load.postgres.Target;
import dev.regent.writer.report.RunStatistics;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code writer verify}: checks an earlier run with its ledger, for example after the writer was
 * killed.
 */
@Command(
    name = "verify",
    mixinStandardHelpOptions = true,
    description =
        "Compares the database with the ledger of an earlier run, and reports lost rows. The exit codes are the same as for writing.")
final class VerifyCommand implements Callable<Integer> {
  @Spec CommandSpec command = CommandSpec.create();

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--ledger",
      paramLabel = "FILE",
      required = true,
      description = "The ledger of that run.")
  Path ledger = Path.of("");

  @Override
  public Integer call() {
    if (!command.parent().commandLine().getParseResult().matchedOptions().isEmpty()) {
      throw ClusterOptions.usageError(command, "put the options after the word 'verify'");
    }
    Target target = cluster.target(command);
    RunStatistics statistics = readLedger();
    LoadSettings settings =
        LoadSettings.verifying(statistics.run(), cluster.socketTimeout(), cluster.settle());
    return new Execution(cluster, target).run(statistics, parts -> LoadRun.verify(settings, parts));
  }

  private RunStatistics readLedger() {
    try {
      return RunStatistics.fromLedger(ledger);
    } catch (IOException e) {
      throw ClusterOptions.usageError(command, "--ledger: '" + ledger + "' cannot be read");
    } catch (IllegalArgumentException e) {
      throw ClusterOptions.usageError(command, "--ledger: " + e.getMessage());
    }
  }
}
