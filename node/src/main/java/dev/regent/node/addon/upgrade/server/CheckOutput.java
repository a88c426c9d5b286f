package dev.regent.node.addon.upgrade.server;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Extracts the reason for a failure from the output and the report files of {@code pg_upgrade}. */
final class CheckOutput {
  /** Matches the title of the failed check and the explanation that follows it. */
  private static final Pattern FAILED =
      Pattern.compile("(?s).*?\\n?([^\\n]*?)\\s+fatal\\s*\\n(.*?)(?:\\n\\s*Failure, exiting.*|$)");

  private static final Pattern FILE = Pattern.compile("(?m)^\\s*(/\\S.*\\.txt)\\s*$");
  private static final Pattern PASSED =
      Pattern.compile("-+|.*\\sok|.*Performing Consistency Checks.*|Failure, exiting");
  private static final int LINES = 10;

  private CheckOutput() {}

  /** Returns the reason for a failure of {@code pg_upgrade} as a single line. */
  static String reason(String output) {
    return finding(output).problem().replaceFirst("^pg_upgrade --check", "pg_upgrade");
  }

  static Finding finding(String output) {
    Matcher failed = FAILED.matcher(output);
    String said = failed.matches() ? failed.group(1) + ": " + failed.group(2) : lastLines(output);
    List<String> listed = new ArrayList<>();
    FILE.matcher(said).results().forEach(file -> listed.addAll(lines(Path.of(file.group(1)))));
    String reason = FILE.matcher(said).replaceAll("").strip().replaceAll("\\s*\\n\\s*", " ");
    return UpgradeFindings.obstacle(
        ProblemCode.UPGRADE_SCHEMA_INCOMPATIBLE,
        "pg_upgrade --check: " + reason + (listed.isEmpty() ? "" : " " + String.join("; ", listed)),
        "fix this problem, then check again: pg_upgrade reports only the first"
            + " problem that it finds");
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

  /**
   * Reads the first lines of a report file now, because the file is deleted after the rehearsal.
   */
  private static List<String> lines(Path file) {
    try (Stream<String> lines = Files.lines(file)) {
      return lines
          .map(String::strip)
          .filter(line -> !line.isEmpty())
          .limit(LINES)
          .collect(Collectors.toList());
    } catch (IOException e) {
      return List.of();
    }
  }
}
