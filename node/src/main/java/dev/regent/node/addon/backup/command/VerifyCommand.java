package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.restore.Verifier;
import dev.regent.node.cli.command.ExitStatus;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** Tests the newest backup on this member. */
@Command(
    name = "verify",
    description = {
      "Tests the newest backup by restoring it.",
      "Restores it into a scratch directory, replays all archived WAL, checks all tables and"
          + " indexes, and deletes the copy. The cluster is not affected."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "This member needs disk space for a copy of the database. regent restore cancels the test.",
      "Exit status: 0 the test passed, 1 it failed or could not run."
    })
final class VerifyCommand extends RepositoryCommand {
  VerifyCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    long start = System.nanoTime();
    Repository repository = repository();
    Verifier.Result result = new Verifier(writer(repository), this::progress).verify(() -> {});
    Backup backup = result.plan().backup();
    Backup.Verification test = result.verification();
    printJson(BackupOutput.of(backup, Optional.of(test)));
    if (test.failure().isPresent()) {
      return notDone(
          "backup %s failed its test: %s".formatted(backup.label(), test.failure().get()));
    }
    say(
        "Backup %s is verified up to %s. The restore took %s, and the whole test %s."
            .formatted(
                backup.label(),
                Formats.time(result.plan().time()),
                Formats.duration(test.took()),
                Formats.duration(Duration.ofNanos(System.nanoTime() - start))));
    return ExitStatus.OK;
  }
}
