package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.repository.StallWatch.Limits;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.Output;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.BoundedText;
import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs pgBackRest's commands.
 *
 * @param words the program, and the options that select its configuration and the stanza
 * @param environment additional environment variables
 * @param withheld the variables of this process that pgBackRest must not see
 * @param limits when a backup or a restore is canceled
 */
public record PgBackRest(
    List<String> words, Map<String, String> environment, List<String> withheld, Limits limits) {
  /** How long a command other than a backup, a restore or an expiry may make no progress. */
  private static final Duration SHORT = Duration.ofMinutes(10);

  private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
  private static final Duration LOCK_RETRY_INTERVAL = Duration.ofSeconds(2);
  private static final int NOT_FOUND = 127;

  /** Matches the progress in the line that pgBackRest logs for each copied file. */
  private static final Pattern PERCENT = Pattern.compile(", (\\d{1,3})(?:\\.\\d+)?%\\)");

  /** A backup logs this after its last file. It waits {@code archive-timeout} for each segment. */
  private static final String AWAITS_WAL = "INFO: check archive for segment(s) ";

  private static final Pattern LOG_PREFIX =
      Pattern.compile("(?m)^(\\d{4}-\\S+ \\S+ )?(P\\d\\d)? +");

  /**
   * Matches the first line of a message about the configuration, or a continuation line. pgBackRest
   * prints such messages to standard output, because it has not applied the log options yet.
   */
  private static final Pattern EARLY_MESSAGE = Pattern.compile("P00 +(WARN|ERROR):| {11}");

  private static final int EARLY_PREFIX_BYTES = 12;

  public PgBackRest {
    words = List.copyOf(words);
    environment = Map.copyOf(environment);
    withheld = List.copyOf(withheld);
  }

  public PgBackRest(List<String> words) {
    this(words, Map.of(), List.of(), new Limits(SHORT, 0));
  }

  /** Returns an instance whose commands also have this environment variable. */
  PgBackRest with(String variable, String value) {
    Map<String, String> more = new HashMap<>(environment);
    more.put(variable, value);
    return new PgBackRest(words, more, withheld, limits);
  }

  /** Returns an instance whose commands connect to a pgBackRest server on this port. */
  PgBackRest connectingTo(int port) {
    return new PgBackRest(words, environment, withheld, new Limits(limits.stall(), port));
  }

  /** Whether the program's version is 2.{@code minor} or later. */
  public boolean isAtLeast(int minor) throws IOException, InterruptedException {
    BoundedText text = new BoundedText();
    Output output = in -> in.transferTo(text);
    List<String> version = List.of(words.getFirst(), "version"); // It accepts no options.
    try (RunningProgram child =
        BackupProgram.of(version, "TERM").output(output).errors(output).start()) {
      await(child, List.of("version"), text);
    }
    Matcher old = Pattern.compile(" 2\\.(\\d{1,3})").matcher(text.toString());
    return !old.find() || Integer.parseInt(old.group(1)) >= minor;
  }

  /** Checks during a long command whether it may continue. */
  @FunctionalInterface
  public interface Watchdog {
    /** Throws to cancel the command. */
    void check() throws IOException;
  }

  /** Runs a command that copies no data, and passes its standard output to the reader. */
  public void run(List<String> arguments, Output output) throws IOException, InterruptedException {
    run(arguments, output, new BoundedText());
  }

  /** Returns pgBackRest's warnings about its options, without accessing the repository. */
  public List<String> warnings() throws IOException, InterruptedException {
    BoundedText messages = new BoundedText();
    run(List.of("help", "info"), new Lines(line -> {}), messages);
    return Stream.of(oneLine(messages.toString()).split("WARN:"))
        .skip(1)
        .map(String::strip)
        .toList();
  }

  private void run(List<String> arguments, Output output, BoundedText errors)
      throws IOException, InterruptedException {
    List<String> quiet = List.of("--log-level-console=off", "--log-level-stderr=warn");
    try (RunningProgram child = start(quiet, arguments, output, errors)) {
      await(child, arguments, errors);
    }
  }

  private void await(RunningProgram child, List<String> arguments, BoundedText errors)
      throws BackupException, InterruptedException {
    StallWatch stall =
        new StallWatch(
            "pgbackrest " + arguments.getFirst(), new Limits(SHORT, limits.serverPort()));
    while (!child.await(POLL_INTERVAL)) {
      stall.check(child);
    }
    requireSuccess(child, arguments, errors);
  }

  /** Runs a command that copies no data and has no output. */
  public void run(List<String> arguments) throws IOException, InterruptedException {
    run(arguments, new Lines(line -> {}));
  }

  /**
   * Runs a backup, a restore or an expiry, and reports its progress in percent. Cancels the command
   * if it hangs.
   */
  public void copy(List<String> arguments, IntConsumer percent, Watchdog watchdog)
      throws IOException, InterruptedException {
    BoundedText errors = new BoundedText();
    List<String> detailed = List.of("--log-level-console=detail", "--log-level-stderr=warn");
    StallWatch stall = new StallWatch("pgbackrest " + arguments.getFirst(), limits);
    if (arguments.getFirst().equals("expire")) {
      stall.expectNoData();
    }
    Consumer<String> log =
        line -> {
          Matcher progress = PERCENT.matcher(line);
          if (progress.find()) {
            stall.renew();
            percent.accept(Integer.parseInt(progress.group(1)));
          } else if (line.contains(AWAITS_WAL)) {
            stall.expectNoData();
          }
        };
    try (RunningProgram child = start(detailed, arguments, new Lines(log), errors)) {
      while (!child.await(POLL_INTERVAL)) {
        watchdog.check();
        stall.check(child);
      }
      requireSuccess(child, arguments, errors);
    }
  }

  /** Returns a shell command that runs pgBackRest with these arguments. */
  public String shellCommand(List<String> arguments) {
    return withheld.stream()
            .map(name -> "env -u " + BackupSettings.quoted(name) + " ")
            .collect(Collectors.joining())
        + Stream.concat(words.stream(), arguments.stream())
            .map(BackupSettings::quoted)
            .collect(Collectors.joining(" "));
  }

  /**
   * Repeats an operation while another backup holds the cluster's lock, however long that takes.
   *
   * @param onWait runs once, when the wait begins
   */
  public static <T> T whenUnlocked(Runnable onWait, Operation<T> operation)
      throws IOException, InterruptedException {
    for (boolean waits = false; ; waits = true) {
      try {
        return operation.run();
      } catch (BackupException e) {
        if (!Kind.LOCKED.matches(e)) {
          throw e;
        } else if (!waits) {
          onWait.run();
        }
        Deadline.pause(LOCK_RETRY_INTERVAL);
      }
    }
  }

  /** An operation that needs the cluster's lock. */
  @FunctionalInterface
  public interface Operation<T> {
    T run() throws IOException, InterruptedException;
  }

  /** Removes timestamps, line breaks and secrets from pgBackRest's log output. */
  public static String oneLine(String log) {
    return LOG_PREFIX
        .matcher(KnownSecrets.hide(log))
        .replaceAll("")
        .strip()
        .replaceAll("\\s+", " ");
  }

  private RunningProgram start(
      List<String> logging, List<String> arguments, Output output, BoundedText errors)
      throws IOException {
    List<String> all = new ArrayList<>(words);
    all.add("--log-level-file=off");
    all.addAll(logging);
    all.addAll(arguments);
    return BackupProgram.of(all, "TERM")
        .environment(variables -> withheld.forEach(variables::remove))
        .with(environment)
        .output(in -> output.read(afterEarlyMessages(in, errors)))
        .errors(in -> in.transferTo(errors))
        .start();
  }

  /** Moves the messages that precede a command's output to its errors. */
  private static InputStream afterEarlyMessages(InputStream stream, BoundedText errors)
      throws IOException {
    InputStream in = new BufferedInputStream(stream);
    while (true) {
      in.mark(EARLY_PREFIX_BYTES);
      String start = new String(in.readNBytes(EARLY_PREFIX_BYTES), StandardCharsets.UTF_8);
      in.reset();
      if (!EARLY_MESSAGE.matcher(start).lookingAt()) {
        return in;
      }
      ByteArrayOutputStream line = new ByteArrayOutputStream();
      for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
        line.write(next);
      }
      line.write('\n');
      line.writeTo(errors); // A single write keeps standard error from splitting a secret.
    }
  }

  private void requireSuccess(RunningProgram child, List<String> arguments, BoundedText errors)
      throws BackupException {
    if (child.status() == NOT_FOUND) {
      throw new BackupException(
          Kind.ENVIRONMENT,
          "%s is not installed on this machine: run apt install pgbackrest"
              .formatted(words.getFirst()));
    }
    if (child.status() != 0) {
      String output = oneLine(errors.toString());
      if (output.contains("stop file exists")) {
        output += " (see regent status; if it reports no problem, run pgbackrest start)";
      }
      throw BackupException.reported(
          "pgbackrest %s failed: ".formatted(arguments.getFirst()),
          output.isEmpty() ? "exit status " + child.status() : output);
    }
  }
}
