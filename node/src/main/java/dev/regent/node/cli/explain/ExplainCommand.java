package dev.regent.node.cli.explain;

import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.Table;
import dev.regent.protocol.text.PlainText;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Prints the manual's section for a problem code, without contacting any node. */
@Command(
    name = "explain",
    description = {
      "Explains a problem code: what it means, what to check, and how to fix it.",
      "Lists all codes if you name none. Needs neither a running node nor a configuration."
    },
    mixinStandardHelpOptions = true,
    footer = {"", "Exit status: 0 success, 2 unknown code."})
public final class ExplainCommand implements Callable<Integer> {
  private static final int MAX_SUGGESTIONS = 5;
  private static final int MAX_TYPOS = 3;
  private static final int MAX_CODE_LENGTH = 60;

  private final Supplier<List<ManualSection>> sections;

  @SuppressWarnings("NullAway.Init") // Set by picocli.
  @Spec
  private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "CODE",
      description = "A code from regent status, regent doctor or an alert, such as NO_QUORUM.")
  private @Nullable String code;

  @Option(names = "--json", description = "Print the result as JSON.")
  private boolean json;

  public ExplainCommand() {
    this(ManualSection::packaged);
  }

  ExplainCommand(Supplier<List<ManualSection>> sections) {
    this.sections = sections;
  }

  @Override
  public Integer call() {
    List<ManualSection> all = sections.get();
    if (code == null) {
      return print(json ? jsonList(all) : list(all));
    }
    // Accept a code as it was pasted from a message, with brackets, and in lower case.
    String wanted =
        code.toUpperCase(Locale.ROOT).replaceAll("[\\[\\]]", "").strip().replaceAll("[- ]", "_");
    Optional<ManualSection> found = all.stream().filter(it -> it.code().equals(wanted)).findFirst();
    if (found.isEmpty()) {
      return unknown(PlainText.of(wanted, MAX_CODE_LENGTH), all);
    }
    return print(json ? Json.pretty(output(found.get())) : text(found.get()));
  }

  private int print(String text) {
    CommandOutput.line(spec, text);
    return ExitStatus.OK;
  }

  private static String text(ManualSection section) {
    return "%s%n%n%s%n%nSource: %s".formatted(section.code(), section.text(), section.page());
  }

  private static String list(List<ManualSection> all) {
    return String.join(
        "\n", Table.lines(all.stream().map(it -> List.of(it.code(), it.summary())).toList()));
  }

  private static Output output(ManualSection section) {
    return new Output(section.code(), section.summary(), section.text(), section.page());
  }

  private static String jsonList(List<ManualSection> all) {
    return Json.pretty(all.stream().map(ExplainCommand::output).toList());
  }

  private int unknown(String wanted, List<ManualSection> all) {
    List<String> similar =
        all.stream()
            .map(ManualSection::code)
            .filter(
                it ->
                    (!wanted.isEmpty() && it.contains(wanted))
                        || editDistance(it, wanted) <= MAX_TYPOS)
            .sorted(Comparator.comparingInt(it -> editDistance(it, wanted)))
            .limit(MAX_SUGGESTIONS)
            .toList();
    ExitStatus.notDone(spec, "there is no problem code '%s'".formatted(wanted));
    if (!similar.isEmpty()) {
      CommandOutput.error(spec, "Did you mean %s?".formatted(String.join(" or ", similar)));
    }
    if (wanted.matches("\\d[0-9A-Z]{4}")) {
      CommandOutput.error(spec, "For other errors of PostgreSQL, see docs/runbook.md.");
    }
    CommandOutput.error(spec, "Run regent explain to list all codes.");
    return ExitStatus.USAGE;
  }

  /** The Levenshtein distance. */
  private static int editDistance(String from, String to) {
    int[] previous = IntStream.rangeClosed(0, to.length()).toArray();
    for (int i = 0; i < from.length(); i++) {
      int[] current = new int[previous.length];
      current[0] = i + 1;
      for (int j = 0; j < to.length(); j++) {
        int substitution = previous[j] + (from.charAt(i) == to.charAt(j) ? 0 : 1);
        current[j + 1] = Math.min(substitution, Math.min(previous[j + 1], current[j]) + 1);
      }
      previous = current;
    }
    return previous[to.length()];
  }

  /** The output of {@code --json}. */
  record Output(String code, String summary, String text, String page) {}
}
