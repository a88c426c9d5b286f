package dev.regent.node.addon.upgrade.server;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Extracts the reason for a failure from the output of {@code pg_upgrade} and from the files to
 * which it refers, because those files are deleted afterwards.
 */
final class PgUpgradeOutput {
  /** Matches the title of the failed check and the explanation that follows it. */
  private static final Pattern FAILED =
      Pattern.compile("(?s).*?\\n?([^\\n]*?)\\s+fatal\\s*\\n(.*?)(?:\\n\\s*Failure, exiting.*|$)");

  private static final Pattern REPORT = Pattern.compile("(?m)^\\s*(/\\S.*\\.txt)\\s*$");
  private static final Pattern LOG = Pattern.compile("\"(/[^\"]*\\.log)\"");

  /**
   * Matches the log lines with an error or with the name of the affected object. Lines with SQL
   * statements are not matched, because they may contain passwords.
   */
  private static final Pattern ERROR =
      Pattern.compile("from TOC entry|\\b(error|ERROR|FATAL|PANIC): ");

  private static final Pattern PASSED =
      Pattern.compile("-+|.*\\sok|.*Performing Consistency Checks.*|Failure, exiting");
  private static final int LINES = 10;

  private PgUpgradeOutput() {}

  /** Returns the reason as a single line. */
  static String reason(String output) {
    List<String> errors = linesOfFiles(LOG, output, ERROR.asPredicate());
    if (!errors.isEmpty()) {
      return "pg_upgrade: " + String.join("; ", errors);
    }
    Matcher failed = FAILED.matcher(output);
    String text = failed.matches() ? failed.group(1) + ": " + failed.group(2) : lastLines(output);
    List<String> listed = linesOfFiles(REPORT, text, line -> !line.isEmpty());
    String reason = REPORT.matcher(text).replaceAll("").strip().replaceAll("\\s*\\n\\s*", " ");
    return "pg_upgrade: " + reason + (listed.isEmpty() ? "" : " " + String.join("; ", listed));
  }

  private static String lastLines(String output) {
    List<String> lines =
        output
            .lines()
            .map(String::strip)
            .filter(line -> !line.isEmpty() && !PASSED.matcher(line).matches())
            .toList();
    return String.join("\n", lines.subList(Math.max(0, lines.size() - LINES), lines.size()));
  }

  private static List<String> linesOfFiles(Pattern names, String text, Predicate<String> wanted) {
    return names
        .matcher(text)
        .results()
        .flatMap(name -> lines(Path.of(name.group(1)), wanted).stream())
        .limit(LINES)
        .toList();
  }

  /**
   * Returns the wanted lines of a file. The file is read as ISO 8859-1, which accepts any bytes,
   * because each database may have a different encoding.
   */
  private static List<String> lines(Path file, Predicate<String> wanted) {
    try (Stream<String> lines = Files.lines(file, StandardCharsets.ISO_8859_1)) {
      return lines
          .map(String::strip)
          .filter(wanted)
          .limit(LINES)
          .map(
              line ->
                  new String(line.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8))
          .toList();
    } catch (IOException e) {
      return List.of();
    }
  }
}
