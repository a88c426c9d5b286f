package dev.regent.docker;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** A running writer: the compose service, at a rate that two cores can sustain. */
final class RunningWriter {
  private static final int RATE = 200;

  /** Normally {@link #finish} ends it earlier. */
  private static final int LONGEST_SECONDS = 3600;

  /** This many additional rows prove that writes continue. */
  private static final int PROOF = RATE / 4;

  private static final Pattern ACKNOWLEDGED = Pattern.compile("acknowledged (\\d+)");
  private static final AtomicInteger NUMBER = new AtomicInteger();
  private static final ObjectMapper JSON = new ObjectMapper();

  private final Plan plan;
  private final String name = Compose.PROJECT + "-writer-" + NUMBER.incrementAndGet();
  private final Path output = Output.file("writers", name + ".json");
  private final Path errors = Output.file("writers", name + ".log");
  private final Process process;

  /** The hosts to write to, and the number of readers. */
  record Plan(Compose compose, Await await, List<String> hosts, int readers) {
    /** Writes to these members only, whichever is primary. */
    Plan onlyTo(Member... only) {
      return new Plan(compose, await, Stream.of(only).map(Member::writerAddress).toList(), readers);
    }

    /** Writes only to this address of a proxy or pooler. */
    Plan through(String address) {
      return new Plan(compose, await, List.of(address), readers);
    }

    /** Adds that many readers. */
    Plan with(int some) {
      return new Plan(compose, await, hosts, some);
    }

    /** Starts the writer, and waits until rows are acknowledged. */
    RunningWriter start() {
      RunningWriter writing = new RunningWriter(this);
      await.until(
          "the first rows of " + writing.name,
          Cluster.TIMEOUT,
          () -> writing.acknowledged() > 0 || writing.ended());
      return writing;
    }
  }

  private RunningWriter(Plan plan) {
    this.plan = plan;
    process =
        plan.compose()
            .start(
                output,
                errors,
                writer(
                    List.of("--name", name),
                    "--hosts",
                    String.join(",", plan.hosts()),
                    "--rate",
                    String.valueOf(RATE),
                    "--progress",
                    "250",
                    "--readers",
                    String.valueOf(plan.readers()),
                    "--seconds",
                    String.valueOf(LONGEST_SECONDS),
                    "--ledger",
                    name + ".log"));
  }

  private static String[] writer(List<String> options, String... arguments) {
    List<String> all = new ArrayList<>(List.of("run", "--rm", "--no-deps", "-T"));
    all.addAll(options);
    all.add("writer");
    all.addAll(List.of(arguments));
    all.add("--json");
    return all.toArray(String[]::new);
  }

  /** Fails unless more rows are acknowledged from now on. */
  RunningWriter goesOn() {
    if (ended()) {
      throw new AssertionError(name + " ended too early:\n" + read(errors));
    }
    // The latest progress line lacks some earlier rows, so counting starts at the next one.
    long lines = progress().count();
    plan.await()
        .until(
            name + " reports progress",
            Cluster.TIMEOUT,
            () -> progress().count() > lines || ended());
    long enough = acknowledged() + PROOF;
    plan.await()
        .until(
            name + " goes on writing", Cluster.TIMEOUT, () -> acknowledged() >= enough || ended());
    return this;
  }

  /** Returns the lines in which the writer says why it lost the primary. */
  List<String> alarms() {
    return read(errors).lines().filter(line -> line.contains("lost primary")).toList();
  }

  /** Stops it once it has proved that writes go on. */
  Report finish() {
    return goesOn().breakOff();
  }

  /** Stops it, whether or not its rows are accepted. */
  Report breakOff() {
    Program.docker(Cluster.TIMEOUT, "", "kill", "--signal", "TERM", name);
    try {
      if (!process.waitFor(Cluster.TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError(name + " did not end:\n" + read(errors));
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted", e);
    }
    return report(process.exitValue(), read(output), () -> name + ":\n" + read(errors));
  }

  /** Checks its ledger once more, with all members running. */
  Report verify() {
    return verify(plan.compose(), name + ".log");
  }

  /** Checks a ledger that any writer left on the writer's volume. */
  static Report verify(Compose compose, String ledger) {
    Program.Result result =
        compose.run("", Duration.ofMinutes(2), writer(List.of(), "verify", "--ledger", ledger));
    return report(result.status(), result.output(), result::errors);
  }

  private static Report report(int status, String json, Supplier<String> errors) {
    try {
      return new Report(status, JSON.readTree(json));
    } catch (IOException e) {
      throw new AssertionError("the writer left no report: " + errors.get(), e);
    }
  }

  private boolean ended() {
    return !process.isAlive();
  }

  /** Reads the number of acknowledged rows from the last progress line. */
  private long acknowledged() {
    return progress().max().orElse(0);
  }

  private LongStream progress() {
    return ACKNOWLEDGED
        .matcher(read(errors))
        .results()
        .mapToLong(found -> Long.parseLong(found.group(1)));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
