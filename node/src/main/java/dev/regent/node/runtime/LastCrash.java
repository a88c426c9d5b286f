package dev.regent.node.runtime;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.IOException;
import java.io.InputStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports why the JVM crashed in its previous run. A JVM that runs out of memory exits without
 * logging, but it writes a crash report to the file named by {@code -XX:ErrorFile}.
 */
public final class LastCrash {
  private static final Logger LOG = LoggerFactory.getLogger(LastCrash.class);

  /** How much of the file is read; the relevant lines are at its beginning. */
  private static final int MAX_READ_BYTES = 65_536;

  /** Patterns for the error, the thread, and the innermost stack frame in Regent's code. */
  private static final List<Pattern> RELEVANT_LINES =
      List.of(
          Pattern.compile("(?m)^#  (?:fatal error: )?((?:OutOfMemory|SIG).*)$"),
          Pattern.compile("(?m)^Current thread .*?(\".*\")"),
          Pattern.compile("(?m)^[jJ] .*?(dev\\.regent\\.[\\w.$]+)\\("));

  private LastCrash() {}

  /**
   * Logs the cause of the last crash, if any, and renames the report so that it is logged only
   * once.
   */
  public static void report() {
    String file =
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .getVMOption("ErrorFile")
            .getValue();
    if (file == null || file.isEmpty() || !Files.exists(Path.of(file))) {
      return;
    }
    try {
      Path report = Path.of(file);
      LOG.error(
          "this node crashed in its last run: {}; the full report is in {}.old",
          in(report),
          report);
      Files.move(
          report,
          report.resolveSibling(report.getFileName() + ".old"),
          StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      LOG.warn(
          "this node crashed in its last run, but the report cannot be read: {}",
          Failures.describe(e));
    }
  }

  /** Summarizes a crash report: the error, the thread, and the Regent method that was running. */
  static String in(Path file) throws IOException {
    byte[] beginning;
    try (InputStream in = Files.newInputStream(file)) {
      beginning = in.readNBytes(MAX_READ_BYTES);
    }
    String text = new String(beginning, StandardCharsets.UTF_8);
    return RELEVANT_LINES.stream()
        .map(pattern -> pattern.matcher(text))
        .filter(Matcher::find)
        .map(found -> found.group(1))
        .collect(Collectors.joining(", "));
  }
}
