package dev.regent.writer.load;

import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.load.postgres.Database;
import dev.regent.writer.load.postgres.Session;
import dev.regent.writer.report.Recorder;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AbstractMatchingBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Finds the primary for writers that have lost their session. During a search, every host is
 * queried repeatedly and independently, so an unresponsive host does not delay the others. Sessions
 * with standbys stay open, so that the next query notices a promotion quickly. A new search does
 * not prefer the previous primary, which is the host least likely to be the primary now.
 */
final class PrimaryFinder extends AbstractMatchingBehavior<PrimaryFinder.Command> {
  sealed interface Command {}

  /**
   * Asks which host is the primary. The finder replies once, when it has found the primary. {@code
   * other} is a host that the reply must not name, because the writer's session with that host
   * hangs.
   */
  record Find(ActorRef<Primary> replyTo, Optional<Address> other) implements Command {}

  /** Withdraws a request. */
  record Forget(ActorRef<Primary> replyTo) implements Command {}

  /**
   * Reports that a writer's session with this host has ended. A {@code Find} request usually
   * follows.
   */
  record Lost(Address host, String reason) implements Command {}

  /**
   * The reply to {@link Find}: this host was the primary a moment ago. If several requests are
   * waiting, only one of the replies contains the session with which the finder queried the host.
   * The receiver of that session must close it.
   */
  record Primary(Address address, Optional<Session> session) {}

  private record Due(Address host) implements Command {}

  private record Answered(Address host, Optional<Session> session, boolean primary)
      implements Command {}

  private record Unreachable(Address host, String reason) implements Command {}

  private record Overdue() implements Command {}

  /** A search that takes longer than a failover reports why it cannot connect to a host. */
  private static final Duration REPORT_AFTER = Duration.ofSeconds(5);

  private static final Duration RETRY_INTERVAL = Duration.ofMillis(15);
  private static final Duration DEADLINE = Duration.ofSeconds(1);

  private final TimerScheduler<Command> timers;
  private final Database database;
  private final List<Address> hosts;
  private final ActorRef<Recorder.Command> recorder;

  private final Map<ActorRef<Primary>, Find> questions = new HashMap<>();
  private final Map<Address, Session> sessions = new HashMap<>();
  private final Set<Address> probed = new HashSet<>();
  private final Set<Address> toReport = new HashSet<>();
  private Optional<Address> current = Optional.empty();
  private long withoutSince = System.nanoTime();
  private long searchingSince;

  private PrimaryFinder(
      ActorContext<Command> context, TimerScheduler<Command> timers, Cluster cluster) {
    super(context);
    this.timers = timers;
    this.database = cluster.database();
    this.hosts = cluster.hosts();
    this.recorder = cluster.recorder();
  }

  /** The hosts to query, how to connect to them, and the recorder for lost and found primaries. */
  record Cluster(Database database, List<Address> hosts, ActorRef<Recorder.Command> recorder) {}

  static Behavior<Command> create(Cluster cluster) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new PrimaryFinder(context, timers, cluster)));
  }

  @Override
  public Behavior<Command> onMessage(Command command) {
    switch (command) {
      case Find question -> {
        if (questions.isEmpty()) {
          searchingSince = System.nanoTime();
          toReport.clear();
          timers.startSingleTimer(new Overdue(), REPORT_AFTER);
        }
        questions.put(question.replyTo(), question);
        hosts.forEach(this::probe);
      }
      case Forget(ActorRef<Primary> asker) -> {
        questions.remove(asker);
        closeIdleSessions();
      }
      case Lost(Address host, String reason) -> lost(host, reason);
      case Due(Address host) -> {
        probed.remove(host);
        probe(host);
      }
      case Overdue overdue -> toReport.addAll(hosts);
      case Unreachable(Address host, String reason) -> {
        if (toReport.remove(host)) {
          recorder.tell(new Recorder.Announce("cannot connect to " + host + " (" + reason + ")"));
        }
        return onMessage(new Answered(host, Optional.empty(), false));
      }
      case Answered answer -> {
        answer.session().ifPresent(session -> sessions.put(answer.host(), session));
        if (answer.primary()) {
          found(answer.host());
        }
        timers.startSingleTimer(answer.host(), new Due(answer.host()), RETRY_INTERVAL);
        closeIdleSessions();
      }
    }
    return this;
  }

  /**
   * Queries a host. Does nothing if no request is waiting, or if a query of this host is running or
   * has only just finished.
   */
  private void probe(Address host) {
    if (questions.isEmpty() || !probed.add(host)) {
      return;
    }
    CompletionStage<Session> session =
        Optional.ofNullable(sessions.remove(host))
            .map(CompletableFuture::completedStage)
            .orElseGet(() -> database.connect(host, DEADLINE));
    getContext()
        .pipeToSelf(
            session.thenCompose(s -> ask(host, s)),
            (answer, failure) ->
                failure == null ? answer : new Unreachable(host, Database.cause(failure)));
  }

  private static CompletionStage<Answered> ask(Address host, Session session) {
    return session
        .isPrimary()
        .handle(
            (primary, failure) -> {
              if (failure != null) {
                session.abort();
                return new Answered(host, Optional.empty(), false);
              }
              return new Answered(host, Optional.of(session), primary);
            });
  }

  private void found(Address host) {
    List<Find> answered =
        questions.values().stream()
            .filter(question -> !question.other().equals(Optional.of(host)))
            .toList();
    if (answered.isEmpty()) {
      return;
    }
    if (!current.equals(Optional.of(host))) {
      long since = current.isPresent() ? searchingSince : withoutSince;
      current.ifPresent(old -> lost(old, "it does not answer, and another host is primary"));
      current = Optional.of(host);
      recorder.tell(
          new Recorder.PrimaryFound(host.toString(), Duration.ofNanos(System.nanoTime() - since)));
    }
    for (Find question : answered) {
      questions.remove(question.replyTo());
      question.replyTo().tell(new Primary(host, Optional.ofNullable(sessions.remove(host))));
    }
  }

  private void lost(Address host, String reason) {
    if (current.equals(Optional.of(host))) {
      current = Optional.empty();
      withoutSince = System.nanoTime();
      recorder.tell(new Recorder.PrimaryLost(host.toString(), reason, Instant.now()));
    }
  }

  /**
   * Closes all sessions when there are no requests, because idle sessions occupy connection slots.
   */
  private void closeIdleSessions() {
    if (questions.isEmpty()) {
      sessions.values().forEach(Session::close);
      sessions.clear();
    }
  }
}
