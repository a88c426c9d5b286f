package dev.regent.writer.report;

import dev.regent.writer.ledger.Fact;
import dev.regent.writer.ledger.Ledger;
import dev.regent.writer.ledger.LedgerResult;
import dev.regent.writer.ledger.PresentRows;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/** Owns the run's statistics. It records facts, shows progress and creates the final report. */
public final class Recorder extends AbstractMatchingBehavior<Recorder.Command> {
  public sealed interface Command {}

  /** A row was sent, was rejected, or has an unknown outcome. */
  public record Note(Fact fact) implements Command {}

  /**
   * A row was acknowledged. {@code nanos} is the value of {@link System#nanoTime} at that moment.
   */
  public record NoteAcknowledged(Fact.Acknowledged fact, long nanos, Duration latency)
      implements Command {}

  /** A writer lost its session with the primary. */
  public record PrimaryLost(String host, String reason, Instant at) implements Command {}

  /** A host was found to be the primary. {@code after} is the duration of the search. */
  public record PrimaryFound(String host, Duration after) implements Command {}

  /** A reader was served. */
  public record ReadServed(int reader, Served read) implements Command {}

  /** A reader got an error instead of rows, and lost its session. */
  public record ReadFailed(int reader, String host, String reason) implements Command {}

  /** A reader could not open a session with any host. */
  public record ReaderUnserved(int reader, String reason) implements Command {}

  /** A free-form message for the operator. */
  public record Announce(String sentence) implements Command {}

  /** Marks the start and the end of writing, between which time and progress are measured. */
  public enum Phase implements Command {
    WRITING_BEGAN,
    WRITING_ENDED
  }

  /**
   * Asks for the report. {@code evidence} holds the rows that were read at the end, and is empty if
   * no primary could be read.
   */
  public record Conclude(Optional<Evidence> evidence, ActorRef<Report> replyTo)
      implements Command {}

  /** The rows of the run, and the host where they were read. */
  public record Evidence(String primary, PresentRows present) {}

  private enum Tick implements Command {
    DUE
  }

  private final TimerScheduler<Command> timers;
  private final RunStatistics statistics;
  private final Console console;
  private Duration wrote;
  private long beganNanos;
  private long tickNanos;
  private long acknowledgedAtTick;
  private ReadTally.Counts readsAtTick = new ReadTally.Counts(0, 0);
  private String primary = "none";

  private Recorder(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      RunStatistics statistics,
      Console console) {
    super(context);
    this.timers = timers;
    this.statistics = statistics;
    this.console = console;
    this.wrote = statistics.tally().span();
  }

  public static Behavior<Command> create(RunStatistics statistics, Console console) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(timers -> new Recorder(context, timers, statistics, console)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Note(Fact fact) -> statistics.ledger().record(fact);
      case NoteAcknowledged(Fact.Acknowledged fact, long nanos, Duration latency) -> {
        statistics.ledger().record(fact);
        statistics.tally().acknowledged(fact, nanos, latency);
      }
      case PrimaryLost(String host, String reason, Instant at) -> {
        // With --pinned, each host has its own finder, so another finder may already have reported
        // the new primary.
        primary = primary.equals(host) ? "none" : primary;
        console.alarm(TextReport.timeOfDay(at) + " lost primary " + host + " (" + reason + ")");
      }
      case PrimaryFound(String host, Duration after) -> {
        primary = host;
        console.allClear("found primary " + host + " after " + TextReport.seconds(after));
      }
      case ReadServed(int reader, Served read) ->
          statistics
              .reads()
              .served(reader, read)
              .ifPresent(
                  after ->
                      console.allClear(
                          "all readers are served after " + TextReport.seconds(after)));
      case ReadFailed(int reader, String host, String reason) -> {
        if (statistics.reads().failed(reader, Instant.now(), System.nanoTime())) {
          console.alarm(readerLost(reader, "lost " + host, reason));
        }
      }
      case ReaderUnserved(int reader, String reason) -> {
        if (statistics.reads().unserved(reader, Instant.now(), System.nanoTime())) {
          console.alarm(readerLost(reader, "cannot connect to any server", reason));
        }
      }
      case Announce(String sentence) -> console.alarm(sentence);
      case Phase phase -> enter(phase);
      case Tick due -> console.progress(nextProgressLine());
      case Conclude(Optional<Evidence> evidence, ActorRef<Report> replyTo) -> {
        console.finish();
        replyTo.tell(report(evidence));
      }
    }
    return this;
  }

  private static String readerLost(int reader, String what, String reason) {
    return "%s reader %d %s (%s)"
        .formatted(TextReport.timeOfDay(Instant.now()), reader, what, reason);
  }

  private void enter(Phase phase) {
    long now = System.nanoTime();
    switch (phase) {
      case WRITING_BEGAN -> {
        beganNanos = now;
        tickNanos = now;
        timers.startTimerAtFixedRate(Tick.DUE, console.period());
      }
      case WRITING_ENDED -> {
        wrote = Duration.ofNanos(now - beganNanos);
        statistics.tally().ended(now);
        statistics.reads().ended(Instant.now(), now);
        timers.cancel(Tick.DUE);
      }
    }
  }

  private String nextProgressLine() {
    long now = System.nanoTime();
    Ledger.Counts counts = statistics.ledger().counts();
    double rate = (counts.acknowledged() - acknowledgedAtTick) * 1e9 / (now - tickNanos);
    String reads = nextReadRates(now - tickNanos);
    acknowledgedAtTick = counts.acknowledged();
    tickNanos = now;
    Latency latency = statistics.tally().intervalLatency();
    return String.format(
        Locale.ROOT,
        "%4d s %6.0f rows/s  p50 %.1f ms  p99 %.1f ms  acknowledged %d  failed %d  unknown %d"
            + "  longest gap %s  primary %s%s",
        Duration.ofNanos(now - beganNanos).toSeconds(),
        rate,
        latency.p50Millis(),
        latency.p99Millis(),
        counts.acknowledged(),
        counts.failed(),
        counts.unknown(),
        TextReport.seconds(statistics.tally().longestGap(now)),
        primary,
        reads);
  }

  private String nextReadRates(long nanos) {
    ReadTally.Counts now = statistics.reads().counts();
    ReadTally.Counts then = readsAtTick;
    readsAtTick = now;
    return statistics.reads().reads().isEmpty()
        ? ""
        : String.format(
            Locale.ROOT,
            "  reads/s %.0f standby %.0f primary",
            (now.fromStandbys() - then.fromStandbys()) * 1e9 / nanos,
            (now.fromPrimary() - then.fromPrimary()) * 1e9 / nanos);
  }

  private Report report(Optional<Evidence> evidence) {
    Optional<LedgerResult> verdict =
        evidence.map(read -> statistics.ledger().verify(read.present()));
    Tally tally = statistics.tally();
    return new Report(
        statistics.run(),
        wrote,
        statistics.ledger().counts(),
        tally.hosts(),
        tally.outages(),
        tally.latency(),
        statistics.reads().reads(),
        verdict,
        evidence.map(Evidence::primary));
  }
}
