package dev.regent.node.postgres.upgrade;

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

/** Reads why {@code pg_upgrade --check} has failed, with the lists that it leaves in files. */
final class CheckOutput {
  /** Of the check that failed: its line, then what is wrong, up to the end. */
  private static final Pattern FAILED =
      Pattern.compile("(?s).*?\\n?([^\\n]*?)\\s+fatal\\s*\\n(.*?)(?:\\n\\s*Failure, exiting.*|$)");

  private static final Pattern FILE = Pattern.compile("(?m)^\\s*(/\\S.*\\.txt)\\s*$");
  private static final Pattern PASSED =
      Pattern.compile("-+|.*\\sok|.*Performing Consistency Checks.*|Failure, exiting");
  private static final int LINES = 10;

  private CheckOutput() {}

  /** What {@code pg_upgrade} itself has to say of its failure, in one line. */
  static String reason(String output) {
    return finding(output).problem().replaceFirst("^pg_upgrade --check", "pg_upgrade");
  }

  static Finding finding(String output) {
    Matcher failed = FAILED.matcher(output);
    String said = failed.matches() ? failed.group(1) + ": " + failed.group(2) : lastLines(output);
    List<String> listed = new ArrayList<>();
    FILE.matcher(said).results().forEach(file -> listed.addAll(lines(Path.of(file.group(1)))));
    String reason = FILE.matcher(said).replaceAll("").strip().replaceAll("\\s*\\n\\s*", " ");
    return Remarks.obstacle(
        ProblemCode.UPGRADE_SCHEMA_INCOMPATIBLE,
        "pg_upgrade --check: " + reason + (listed.isEmpty() ? "" : " " + String.join("; ", listed)),
        "mend that, then check again: pg_upgrade stops at the first obstacle");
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

  /** The file goes with the trial, so the answer has to say what is in it. */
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
