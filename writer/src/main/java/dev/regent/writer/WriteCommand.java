package dev.regent.writer;

import dev.regent.writer.ledger.Fact;
import dev.regent.writer.ledger.LedgerFile;
import dev.regent.writer.load.LoadRun;
import dev.regent.writer.load.LoadSettings;
import dev.regent.writer.load.postgres.Target;
import dev.regent.writer.report.RunStatistics;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code writer}: writes rows for some time, then checks which of them exist. */
@Command(
    name = "writer",
    mixinStandardHelpOptions = true,
    versionProvider = Version.class,
    description =
        "Writes rows to a PostgreSQL cluster, across failovers, and records in a"
            + " ledger which of them were acknowledged. At the end it compares the database with"
            + " the ledger, and reports lost and duplicated rows.",
    exitCodeListHeading = "Exit codes:%n",
    exitCodeList = {
      "0:no acknowledged row is lost, and none is duplicated or phantom (exists although"
          + " its write had failed)",
      "1:rows are lost, duplicated or phantom",
      "2:wrong usage",
      "3:not checked: no primary could be read"
    })
final class WriteCommand implements Callable<Integer> {
  @Spec CommandSpec command = CommandSpec.create();

  @Mixin ClusterOptions cluster = new ClusterOptions();

  @Option(
      names = "--seconds",
      paramLabel = "N",
      defaultValue = "60",
      description = "How long to write. Default: ${DEFAULT-VALUE}")
  double seconds;

  @Option(
      names = "--rows",
      paramLabel = "N",
      description = "Stops after this many rows, unless the time is up first.")
  @Nullable Integer rows;

  @Option(
      names = "--connections",
      paramLabel = "N",
      description =
          "Number of concurrent writers, each with one session. Default:" + " ${DEFAULT-VALUE}")
  int connections = 4;

  @Option(
      names = "--pinned",
      description =
          "Each writer uses only one of the servers, and writes while that is the primary,"
              + " like applications that know a single address. By default every writer looks"
              + " for the primary.")
  boolean pinned;

  @Option(
      names = "--rate",
      paramLabel = "N",
      defaultValue = "0",
      description = "Total rows per second; 0 means no limit. Default: ${DEFAULT-VALUE}")
  double rate;

  @Option(
      names = "--readers",
      paramLabel = "N",
      description =
          "Number of readers, each with one read-only session using pgjdbc's"
              + " targetServerType=preferSecondary: on a standby, or on the primary while no"
              + " standby accepts connections. Failed reads do not affect the exit code."
              + " Default: ${DEFAULT-VALUE}")
  int readers = 0;

  @Option(
      names = "--read-rate",
      paramLabel = "N",
      defaultValue = "0",
      description = "Total reads per second; 0 means no limit. Default: ${DEFAULT-VALUE}")
  double readRate;

  @Option(
      names = "--ledger",
      paramLabel = "PATH",
      description =
          "The ledger to write: a new file, or a directory for ledger-RUN.log. Default: the current directory")
  Path ledger = Path.of(".");

  @Override
  public Integer call() throws IOException {
    Target target = cluster.target(command);
    ClusterOptions.atLeast(command, "--connections", connections, 1);
    ClusterOptions.atLeast(command, "--rate", rate, 0);
    ClusterOptions.atLeast(command, "--seconds", seconds, 0);
    ClusterOptions.atLeast(command, "--readers", readers, 0);
    ClusterOptions.atLeast(command, "--read-rate", readRate, 0);
    int limit = Optional.ofNullable(rows).orElse(Integer.MAX_VALUE - 1);
    ClusterOptions.atLeast(command, "--rows", limit, 1);
    UUID run = UUID.randomUUID();
    LoadSettings settings =
        new LoadSettings(
            run,
            connections,
            pinned,
            limit,
            rate,
            new LoadSettings.Readers(readers, readRate),
            Duration.ofNanos((long) (seconds * 1e9)),
            cluster.socketTimeout(),
            cluster.settle());
    try (LedgerFile file = open(run)) {
      return new Execution(cluster, target)
          .run(RunStatistics.blank(run, readers), parts -> LoadRun.write(settings, file, parts));
    }
  }

  private LedgerFile open(UUID run) {
    Path path = Files.isDirectory(ledger) ? ledger.resolve("ledger-" + run + ".log") : ledger;
    try {
      return LedgerFile.create(path, new Fact.Started(run, System.currentTimeMillis()));
    } catch (IOException e) {
      throw ClusterOptions.usageError(
          command, "--ledger: '" + path + "' cannot be created: " + e.getMessage());
    }
  }
}
