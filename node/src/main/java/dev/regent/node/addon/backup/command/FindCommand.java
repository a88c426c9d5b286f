package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.catalog.CurrentHistory;
import dev.regent.node.addon.backup.catalog.Formats;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.find.Event;
import dev.regent.node.addon.backup.find.EventFilter;
import dev.regent.node.addon.backup.find.Findings;
import dev.regent.node.addon.backup.find.WalSearch;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Table;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** Lists the mistakes in the archived WAL, with the target that restores the moment before each. */
@Command(
    name = "find",
    description = {
      "Finds the moment before a mistake in the archived WAL.",
      "It lists dropped tables and databases, truncations, restore points, and the transactions"
          + " that deleted or updated the most rows. Pass the last column to regent restore to get"
          + " the earlier commits without that event.",
      "The WAL does not tell TRUNCATE from a rewrite such as VACUUM FULL, and has no statements or"
          + " user names. A table whose name is unknown is shown by its OID or file number."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on a member that has a database. It changes no data, and needs no primary.",
      "Exit status: 0 the search is complete, even if it found nothing, 1 it failed."
    })
final class FindCommand extends RepositoryCommand {
  private static final int MAX_LIMIT = 5000;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description =
          "Search from this time, or from this long ago, such as 30m, 2h or 1d. The default is one"
              + " hour before --until or the present.")
  private @Nullable String since;

  @Option(
      names = "--until",
      paramLabel = "TIME",
      description = "Search up to this time, or up to this long ago.")
  private @Nullable String until;

  @Option(
      names = "--table",
      paramLabel = "TABLE",
      description =
          "Omit the events of other tables. Give the exact name, with or without the schema. Its"
              + " partitions and former names are included.")
  private @Nullable String table;

  @Option(
      names = "--database",
      paramLabel = "DATABASE",
      description = "Omit the events of other databases.")
  private @Nullable String database;

  @Option(
      names = "--limit",
      paramLabel = "COUNT",
      description =
          "List this many events of each kind: the largest deletes and updates, and the newest of"
              + " the others. The default is 20.")
  private int limit = 20;

  FindCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Optional<Instant> end = TargetTime.orAgo(spec, "--until", until);
    Instant start =
        TargetTime.orAgo(spec, "--since", since)
            .orElse(end.orElse(TargetTime.now()).minusSeconds(3600));
    if (limit < 1 || limit > MAX_LIMIT) {
      throw usageError("--limit must be between 1 and " + MAX_LIMIT);
    } else if (end.filter(start::isAfter).isPresent()) {
      throw usageError("--since must be before --until");
    }
    Repository repository = repository();
    CurrentHistory history = newestCatalog(repository).currentHistory();
    List<WalRange> ranges = history.between(start, end);
    Findings.Result result =
        new WalSearch(repository, history, this::progress)
            .run(
                ranges,
                new EventFilter(Optional.ofNullable(database), Optional.ofNullable(table), limit));
    Instant archived = history.end().orElse(history.start());
    Instant to = end.filter(archived::isAfter).orElse(archived);
    Instant from =
        Collections.min(List.of(to, start.isAfter(history.start()) ? start : history.start()));
    List<String> warnings = warnings(start, history, ranges, result);
    warnings.forEach(warning -> progress("Warning: " + warning + "."));
    printJson(
        new Output(
            from.toString(),
            to.toString(),
            result.events().stream().map(EventOutput::of).toList(),
            result.omitted(),
            warnings));
    printTable(result, "from %s to %s".formatted(Formats.time(from), Formats.time(to)));
    return ExitStatus.OK;
  }

  private static List<String> warnings(
      Instant start, CurrentHistory history, List<WalRange> ranges, Findings.Result result) {
    List<String> warnings = new ArrayList<>();
    if (start.isBefore(history.start())) {
      warnings.add(
          "the search begins at %s, because this repository has no older backup since the database's creation, upgrade or restore"
              .formatted(Formats.time(history.start())));
    }
    for (int i = 1; i < ranges.size(); i++) {
      warnings.add(
          "the WAL from %s to %s was not searched, because a gap in the archive keeps it from being restored"
              .formatted(ranges.get(i - 1).until(), ranges.get(i).from()));
    }
    if (!history.reachesEnd()) {
      warnings.add(
          "the newest WAL was not searched, because a gap in the archive keeps it from being restored");
    }
    warnings.addAll(result.warnings());
    return warnings;
  }

  private void printTable(Findings.Result result, String period) {
    if (result.events().isEmpty()) {
      say(
          "The WAL %s has no matching event. Search further back with --since%s."
              .formatted(period, table == null && database == null ? "" : ", or omit the names"));
      return;
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("COMMITTED", "XID", "DATABASE", "EVENT", "RESTORE WITH"));
    for (Event event : result.events()) {
      rows.add(
          List.of(
              Formats.time(event.time()),
              event.transaction().map(String::valueOf).orElse("-"),
              event.database().map(PlainText::of).orElse("-"),
              event.describe(),
              "--lsn " + event.position()));
    }
    Table.lines(rows).forEach(this::say);
    if (!json) {
      progress(
          "Searched the WAL %s.%s"
              .formatted(
                  period,
                  result.omitted() == 0
                      ? ""
                      : " Smaller or older events are not listed (%d): use --table, or raise --limit."
                          .formatted(result.omitted())));
    }
  }

  /** The output of {@code --json}. */
  record Output(
      String from, String until, List<EventOutput> events, long omitted, List<String> warnings) {}

  /** An event in the output of {@code --json}. */
  record EventOutput(
      String kind,
      String time,
      Optional<Long> xid,
      Optional<String> database,
      List<String> names,
      int moreNames,
      Optional<Long> rows,
      String text,
      String lsn) {
    static EventOutput of(Event event) {
      return new EventOutput(
          event.kind().name().toLowerCase(Locale.ROOT).replace('_', '-'),
          event.time().toString(),
          event.transaction(),
          event.database(),
          event.names(),
          event.more(),
          Optional.of(event.rows()).filter(rows -> rows > 0),
          event.describe(),
          event.position().toString());
    }
  }
}
