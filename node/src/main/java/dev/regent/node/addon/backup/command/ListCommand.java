package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Catalog.Range;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.disk.Bytes;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** Lists the backups and the times that can be restored. */
@Command(
    name = "list",
    description = "Lists the backups, and the time ranges that can be restored, with their gaps.",
    mixinStandardHelpOptions = true,
    footer = {"", "This command needs only the repository. The cluster does not have to run."})
final class ListCommand extends RepositoryCommand {
  private static final String ROW = "%-33s  %-4s  %-22s  %-10s  %-9s  %-9s  %s";

  ListCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Repository repository = repository();
    Catalog catalog = repository.catalog();
    if (json) {
      print(
          Json.line(
              new Output(
                  repository.toString(),
                  catalog.backups().stream().map(BackupOutput::of).toList(),
                  catalog.ranges().stream()
                      .map(range -> new Period(range.from().toString(), range.until().toString()))
                      .toList())));
    } else if (catalog.backups().isEmpty()) {
      print("The repository %s has no backup.".formatted(repository));
    } else {
      print(
          ROW.formatted("BACKUP", "TYPE", "FINISHED", "POSTGRESQL", "SIZE", "STORED", "VERIFIED"));
      catalog.backups().forEach(backup -> print(row(backup, catalog)));
      print("");
      printRanges(catalog.ranges());
    }
    return ExitStatus.OK;
  }

  private void printRanges(List<Range> ranges) {
    if (ranges.isEmpty()) {
      print("No time can be restored yet, because the archive has no WAL that follows a backup.");
      return;
    }
    for (int i = 0; i < ranges.size(); i++) {
      if (i > 0) {
        print(line("Gap", ranges.get(i - 1).until(), ranges.get(i).from()));
      }
      print(line("Restorable", ranges.get(i).from(), ranges.get(i).until()));
    }
    print("For a later time, regent restore first archives the running primary's newest WAL.");
  }

  private static String line(String kind, Instant start, Instant end) {
    return "%-10s  from %s to %s".formatted(kind, Formats.time(start), Formats.time(end));
  }

  private static String row(Backup backup, Catalog catalog) {
    String verified =
        backup
            .verification()
            .map(
                test ->
                    test.failure().isPresent()
                        ? "FAILED " + Formats.time(test.time())
                        : "%s, restored in %s"
                            .formatted(Formats.time(test.time()), Formats.duration(test.took())))
            .orElse("-");
    return ROW.formatted(
        backup.label(),
        backup.type(),
        Formats.time(backup.stop()),
        backup.system().major(),
        Bytes.format(backup.bytes()),
        Bytes.format(backup.storedBytes()),
        verified
            + (Backup.isInFuture(backup.stop(), Instant.now())
                ? ", has a time in the future (regent explain BACKUP_IN_FUTURE)"
                : "")
            + (backup.hasPageErrors() ? ", has pages with wrong checksums" : "")
            + (catalog.canRestore(backup) ? "" : ", lacks the WAL up to its end"));
  }

  /** The output of {@code --json}. */
  record Output(String repository, List<BackupOutput> backups, List<Period> ranges) {}

  /** A period to which the cluster can be restored. */
  record Period(String from, String until) {}
}
