package dev.regent.testing;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What Surefire and Failsafe have written down, a file for each class of tests. */
final class Reports {
  private static final Path CHECKOUT = Path.of("..");
  private static final List<String> FOLDERS = List.of("surefire-reports", "failsafe-reports");

  /** The caller has already counted the tests that are running now. */
  private static final Path OWN = Path.of("target", "failsafe-reports").toAbsolutePath();

  private static final Pattern SUITE = Pattern.compile("<testsuite [^>]*>");

  private Reports() {}

  /** Of all modules, in a build that began then, but for the tests that run now. */
  static Tally since(Instant begun) {
    Tally tally = new Tally();
    try (Stream<Path> modules = Files.list(CHECKOUT)) {
      modules
          .flatMap(module -> FOLDERS.stream().map(module.resolve("target")::resolve))
          .filter(folder -> !folder.toAbsolutePath().normalize().equals(OWN))
          .filter(Files::isDirectory)
          .flatMap(Reports::files)
          .filter(file -> file.toFile().lastModified() >= begun.toEpochMilli())
          .forEach(file -> tally.add(read(file)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return tally;
  }

  private static Stream<Path> files(Path folder) {
    try (Stream<Path> files = Files.list(folder)) {
      return files.filter(file -> file.toString().endsWith(".xml")).toList().stream();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Tally read(Path file) {
    Tally tally = new Tally();
    try {
      Matcher suite = SUITE.matcher(Files.readString(file));
      if (suite.find()) {
        int skipped = number(suite.group(), "skipped");
        int failed = number(suite.group(), "errors") + number(suite.group(), "failures");
        tally.passed(number(suite.group(), "tests") - skipped - failed);
        tally.skipped(skipped);
        tally.failed(failed);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return tally;
  }

  private static int number(String suite, String name) {
    Matcher value = Pattern.compile(" " + name + "=\"(\\d+)\"").matcher(suite);
    return value.find() ? Integer.parseInt(value.group(1)) : 0;
  }
}
