package dev.regent.testing;

import java.io.IOException;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.platform.engine.TestExecutionResult;
import org.junit.platform.launcher.TestExecutionListener;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;

/**
 * Says how a module's tests get on: a line for all of them and one for each class that takes long,
 * why some were skipped, and what failed in full. In front is the time since the build began.
 */
public final class Progress implements TestExecutionListener {
  private static final Path LOG = Path.of("target", "tests.log");
  private static final Duration LONG = Duration.ofSeconds(5);
  private static final String MODULE =
      System.getProperty("tests.module", "").replaceFirst("^regent-", "");

  private static final Pattern FRAMEWORK =
      Pattern.compile("\\s+at (org\\.junit|java\\.base|org\\.apache\\.maven)\\W.*");

  private static final Pattern PREFIXES = Pattern.compile("^(Assumption failed: )?(SKIPPED: )?");

  private final PrintStream out = System.out;
  private final Instant begun = begun();
  private final Map<TestIdentifier, Tally> classes = new ConcurrentHashMap<>();
  private final Map<String, Tally> skipped = new TreeMap<>();
  private Tally all = new Tally();
  private Optional<TestPlan> plan = Optional.empty();

  private static Instant begun() {
    String told = System.getProperty("tests.build", "");
    return told.isEmpty() ? Instant.now() : Instant.parse(told);
  }

  @Override
  public void testPlanExecutionStarted(TestPlan started) {
    emptyLog();
    plan = Optional.of(started);
    all = new Tally();
    skipped.clear();
  }

  /** Processes that a test starts also append to the file, so opening it must not truncate it. */
  private static void emptyLog() {
    try {
      if (Files.exists(LOG)) {
        Files.write(LOG, new byte[0]);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void executionStarted(TestIdentifier test) {
    ofItsClass(test);
  }

  @Override
  public synchronized void executionSkipped(TestIdentifier test, String reason) {
    long tests =
        plan.stream()
            .flatMap(it -> it.getDescendants(test).stream())
            .filter(TestIdentifier::isTest)
            .count();
    skip(test, Math.max(1, (int) tests), reason);
    end(test);
  }

  @Override
  public synchronized void executionFinished(TestIdentifier test, TestExecutionResult result) {
    String trace = result.getThrowable().map(Progress::trace).orElse("");
    switch (result.getStatus()) {
      case SUCCESSFUL -> ofItsClass(test).passed(test.isTest() ? 1 : 0);
      case ABORTED -> skip(test, 1, message(result));
      case FAILED -> {
        ofItsClass(test).failed(1);
        say("%s FAILED: %s", name(test), trace);
      }
    }
    end(test);
  }

  private void skip(TestIdentifier test, int tests, String reason) {
    ofItsClass(test).skipped(tests);
    skipped
        .computeIfAbsent(PREFIXES.matcher(reason).replaceFirst(""), why -> new Tally())
        .passed(tests);
  }

  /** When that was a class: its tests count for the module, and are told of when they took long. */
  private void end(TestIdentifier test) {
    Tally tally = classes.remove(test);
    if (tally == null) {
      return;
    }
    all.add(tally);
    if (tally.ran() && tally.time().compareTo(LONG) >= 0) {
      say("  %-30s %5d s  %s", test.getDisplayName(), tally.time().toSeconds(), tally);
    }
  }

  private Tally ofItsClass(TestIdentifier test) {
    return classes.computeIfAbsent(classOf(test), its -> new Tally());
  }

  /** The outermost but one: the outermost is the engine. */
  private TestIdentifier classOf(TestIdentifier test) {
    Optional<TestIdentifier> parent = plan.flatMap(it -> it.getParent(test));
    boolean outermost = parent.flatMap(it -> plan.flatMap(all -> all.getParent(it))).isEmpty();
    return outermost ? test : classOf(parent.orElseThrow());
  }

  private String name(TestIdentifier test) {
    TestIdentifier its = classOf(test);
    return its.equals(test)
        ? test.getDisplayName()
        : its.getDisplayName() + "." + test.getDisplayName();
  }

  @Override
  public void testPlanExecutionFinished(TestPlan finished) {
    if (all.ran()) {
      say("%-32s %5d s  %s", MODULE, all.time().toSeconds(), all);
    }
    skipped.forEach((why, tests) -> say("  %s skipped: %s", tests, why));
    if (Boolean.getBoolean("regent.last")) {
      Tally build = Reports.since(begun);
      build.add(all);
      say("%s: %s", build.allPassed() ? "All is well" : "NOT ALL IS WELL", build);
    }
  }

  private static String message(TestExecutionResult result) {
    return result.getThrowable().map(Throwable::getMessage).orElse("");
  }

  /** Without what JUnit and Java did to get there. */
  private static String trace(Throwable failure) {
    StringWriter text = new StringWriter();
    failure.printStackTrace(new PrintWriter(text));
    return text.toString()
        .lines()
        .filter(line -> !FRAMEWORK.matcher(line).matches())
        .collect(Collectors.joining("\n"));
  }

  private void say(String words, Object... what) {
    Duration since = Duration.between(begun, Instant.now());
    out.printf("%3d:%02d  %s%n", since.toMinutes(), since.toSecondsPart(), words.formatted(what));
  }
}
