package dev.regent.node.instance.copy;

import dev.regent.node.postgres.sql.Interruptible;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a clone, a rewind or another task whose duration depends on the size of the database.
 * It describes the current step, and replaces timeouts: only a step that waits for the source and
 * makes no progress is cancelled.
 */
public final class Attempt {
  /** The time without progress after which the status mentions it, and the source is tested. */
  private static final Duration STALL_NOTICE = Duration.ofMinutes(2);

  /** The time without progress after which even a source that accepts logins is given up. */
  private static final Duration STALL_LIMIT = Duration.ofHours(1);

  /** A shorter attempt is not described, because it would only make the status flicker. */
  private static final Duration WORTH_DESCRIBING = Duration.ofSeconds(2);

  private final BooleanSupplier wanted;
  private final List<Runnable> cancellations = new CopyOnWriteArrayList<>();
  private final BooleanSupplier isSourceSilent;
  private final Interruptible sessions = new Interruptible();
  private final long start = System.nanoTime();

  private volatile Step step = new Step("", false, () -> 0, () -> 0);
  private volatile Supplier<Optional<String>> guard = Optional::empty;
  private volatile Optional<String> failure = Optional.empty();
  private volatile String words = "";
  private volatile Duration idleFor = Duration.ZERO;

  /** The first measurement of the current step, and the last one that showed progress. */
  private @Nullable Sample first;

  private @Nullable Sample grown;

  /**
   * A step of the work.
   *
   * @param name empty for the step after which the phase is named
   * @param waitsForSource whether a lack of progress means that the source or the link has failed
   * @param done returns how many bytes are done
   * @param all returns how many bytes there are, which may grow; 0 if that is unknown
   */
  public record Step(String name, boolean waitsForSource, LongSupplier done, LongSupplier all) {
    /** A step on the source whose progress cannot be measured. */
    static Step onSource(String name) {
      return new Step(name, true, () -> 0, () -> 0);
    }

    /** A step on this member whose progress cannot be measured. */
    static Step local(String name) {
      return new Step(name, false, () -> 0, () -> 0);
    }
  }

  private record Sample(Step step, long done, long left, Duration at) {}

  /**
   * Creates an attempt.
   *
   * @param wanted returns false once the work is cancelled, possibly before a process has started
   * @param isSourceSilent tests whether the source has stopped answering
   */
  public Attempt(BooleanSupplier wanted, BooleanSupplier isSourceSilent) {
    this.wanted = wanted;
    this.isSourceSilent = isSourceSilent;
  }

  /** Creates an attempt that has no source. */
  public static Attempt local(BooleanSupplier wanted) {
    return new Attempt(wanted, () -> false);
  }

  /** Begins the next step, or throws if the attempt is cancelled. */
  public void begin(Step next) {
    requireWanted();
    show(next);
  }

  /** Notes that a running program has begun the next step. */
  void show(Step next) {
    step = next;
    guard = Optional::empty;
  }

  boolean isAt(Step candidate) {
    return step.equals(candidate);
  }

  /** Cancels the attempt if this check returns a reason during the current step. */
  void guard(Supplier<Optional<String>> check) {
    guard = check;
  }

  public boolean isWanted() {
    return failure.isEmpty() && wanted.getAsBoolean();
  }

  /** Throws the reason if the attempt is cancelled. */
  public void requireWanted() {
    if (!isWanted()) {
      throw new PostgresException(failure.orElse("the attempt was cancelled"));
    }
  }

  /** Removes a session's timeout, and closes the session when the attempt is cancelled. */
  Session opened(Session session) throws SQLException {
    session.timeout(Duration.ZERO);
    return sessions.opened(session, this::isWanted);
  }

  /** Registers the action that ends a program of the attempt. */
  public void onCancel(Runnable action) {
    cancellations.add(action);
  }

  /** Ends the programs and the sessions of the attempt. May be called from any thread. */
  public void cancel() {
    cancellations.forEach(Runnable::run);
    sessions.abortAll();
  }

  public String describe() {
    return words;
  }

  /** Reports that the source has sent nothing for some minutes. */
  public Optional<Finding> problem() {
    Duration idle = idleFor;
    return idle.compareTo(STALL_NOTICE) < 0
        ? Optional.empty()
        : Optional.of(
            Finding.of(
                    ProblemCode.CLONE_STALLED,
                    ClusterStatus.Tone.WARNING,
                    "its clone or rewind makes no progress",
                    "this member cannot take over; Regent starts another attempt after an hour",
                    "check the network link and the disks of this member and of the source, and"
                        + " whether a checkpoint is running on the source")
                .since(Optional.of(idle.toMillis())));
  }

  /** Updates the description. Call this regularly, from one thread. */
  public void measure() {
    Duration elapsed = Duration.ofNanos(System.nanoTime() - start);
    if (!isWanted()) {
      cancel(); // A program may have started just after the first cancellation.
    } else if (elapsed.compareTo(WORTH_DESCRIBING) >= 0) {
      measure(elapsed);
    }
  }

  void measure(Duration elapsed) {
    Step current = step;
    long done = current.done().getAsLong();
    Sample now = new Sample(current, done, current.all().getAsLong() - done, elapsed);
    Sample begun = first != null && first.step().equals(current) ? first : now;
    Sample last =
        grown != null && grown.step().equals(current) && done <= grown.done() ? grown : now;
    first = begun;
    grown = last;
    Duration idle = current.waitsForSource() ? elapsed.minus(last.at()) : Duration.ZERO;
    boolean isStalled = idle.compareTo(STALL_NOTICE) >= 0;
    String figures =
        isStalled
            ? "%d MB, no progress for %d min".formatted(done >> 20, idle.toMinutes())
            : figures(begun, now);
    idleFor = idle;
    words =
        Stream.of(current.name(), figures)
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining(": "));
    Optional<String> reason =
        isStalled && (idle.compareTo(STALL_LIMIT) >= 0 || isSourceSilent.getAsBoolean())
            ? Optional.of("the source has sent no data for %d min".formatted(idle.toMinutes()))
            : guard.get();
    if (reason.isPresent()) {
      failure = reason;
      cancel();
    }
  }

  /** The estimate uses the rate at which the rest shrinks, because new work may arrive. */
  private static String figures(Sample begun, Sample now) {
    if (now.done() == 0 || now.left() <= 0) {
      return now.done() == 0 ? "" : "%d MB".formatted(now.done() >> 20);
    }
    long all = now.done() + now.left();
    String share =
        "%d of %d MB (%d %%)".formatted(now.done() >> 20, all >> 20, now.done() * 100 / all);
    long gained = begun.left() - now.left();
    if (gained <= 0) {
      return share;
    }
    long left = Math.round(now.at().minus(begun.at()).toMillis() / 1e3 * now.left() / gained);
    return "%s, about %s left".formatted(share, left < 120 ? left + " s" : left / 60 + " min");
  }
}
