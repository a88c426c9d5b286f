package dev.regent.node.consensus.heartbeat;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.lease.AdaptiveLease;
import dev.regent.core.lease.PendingHeartbeats;
import dev.regent.core.lease.WitnessLiveness;
import dev.regent.node.network.messaging.Peers;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the primary's heartbeats and reports each renewal of the lease. The lease starts at the
 * send time of the newest heartbeat that a majority has acknowledged (S10).
 */
public final class Heartbeat {
  private static final Logger LOG = LoggerFactory.getLogger(Heartbeat.class);

  public sealed interface Command {}

  /** Sends heartbeats with this epoch and revision from now on. */
  public record Begin(Effect.SendHeartbeats effect) implements Command {}

  /** Stops sending heartbeats. */
  public record End() implements Command {}

  /** Uses this interval and lease from the next heartbeat on. */
  public record SetTiming(Duration interval, Duration lease, boolean adapts, Duration witnessGone)
      implements Command {}

  /**
   * Makes each heartbeat say whether {@code remote_apply} is suspended. The test must not block.
   */
  public record ReportReplay(BooleanSupplier isSkipped) implements Command {}

  private record Replied(Reply reply) implements Command {}

  private enum Tick implements Command {
    DUE,
    /**
     * The last heartbeat was sent only to the data members, and no majority has acknowledged it. A
     * new heartbeat is sent to all members, including the arbiters.
     */
    UNANSWERED
  }

  private final Peers peers;
  private final ActorRef<Event> coordinator;
  private final ActorRef<Reply> replyTo;
  private final TimerScheduler<Command> timers;
  private final Consumer<Optional<LongerLease>> status;
  private final AdaptiveLease lease = new AdaptiveLease();
  private BooleanSupplier skipsReplay = () -> false;
  private Duration interval;
  private Duration witnessGone;
  private Optional<LongerLease> reported = Optional.empty();

  private Heartbeat(
      Peers peers,
      SetTiming timing,
      Consumer<Optional<LongerLease>> status,
      ActorRef<Event> coordinator,
      ActorRef<Reply> replyTo,
      TimerScheduler<Command> timers) {
    this.peers = peers;
    this.interval = timing.interval();
    this.status = status;
    lease.configure(timing.lease(), timing.adapts());
    this.witnessGone = timing.witnessGone();
    this.coordinator = coordinator;
    this.replyTo = replyTo;
    this.timers = timers;
  }

  /**
   * Creates the actor, which sends nothing before {@link Begin}.
   *
   * @param status receives the lease whenever it differs from the configured one, and empty after
   */
  public static Behavior<Command> create(
      Peers peers,
      SetTiming timing,
      Consumer<Optional<LongerLease>> status,
      ActorRef<Event> coordinator) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new Heartbeat(
                            peers,
                            timing,
                            status,
                            coordinator,
                            context.messageAdapter(Reply.class, Replied::new),
                            timers)
                        .idle(PendingHeartbeats.NONE)));
  }

  private Behavior<Command> idle(PendingHeartbeats pending) {
    return Behaviors.receiveMessage(
        command -> {
          if (command instanceof Begin(Effect.SendHeartbeats effect)) {
            timers.startSingleTimer(Tick.DUE, interval);
            lease.begin(System.nanoTime());
            return sending(effect, send(effect, pending, peers.members()), begun());
          }
          if (command instanceof ReportReplay report) {
            skipsReplay = report.isSkipped();
          }
          if (command instanceof SetTiming timing) {
            use(timing);
          }
          return Behaviors.same();
        });
  }

  private void use(SetTiming timing) {
    interval = timing.interval();
    witnessGone = timing.witnessGone();
    lease.configure(timing.lease(), timing.adapts());
  }

  private WitnessLiveness begun() {
    long now = System.nanoTime();
    return WitnessLiveness.begin(peers.members(), lease.at(now), witnessGone, now);
  }

  /** Reports to the coordinator which witnesses answer, whenever that changes. */
  private WitnessLiveness reportChanges(WitnessLiveness before, WitnessLiveness now) {
    now.changeSince(before).ifPresent(coordinator::tell);
    return now;
  }

  private Behavior<Command> sending(
      Effect.SendHeartbeats effect, PendingHeartbeats pending, WitnessLiveness liveness) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case Begin(Effect.SendHeartbeats other) -> {
                boolean sameEpoch = other.epoch().equals(effect.epoch());
                yield sending(
                    other,
                    send(other, sameEpoch ? pending : pending.cleared(), peers.members()),
                    sameEpoch ? liveness : begun());
              }
              case Tick.UNANSWERED ->
                  sending(effect, send(effect, pending, peers.members()), liveness);
              case Tick.DUE -> {
                timers.startSingleTimer(Tick.DUE, interval);
                long now = System.nanoTime();
                yield sending(
                    effect,
                    sendNext(effect, pending),
                    reportChanges(
                        liveness,
                        liveness
                            .at(now)
                            .withLease(lease.at(now))
                            .withGone(witnessGone)
                            .among(peers.members())));
              }
              case SetTiming timing -> {
                use(timing);
                yield sending(effect, pending, liveness);
              }
              case ReportReplay report -> {
                skipsReplay = report.isSkipped();
                yield Behaviors.same();
              }
              case End end -> {
                timers.cancelAll();
                status.accept(Optional.empty());
                reported = Optional.empty();
                yield idle(pending.cleared());
              }
              case Replied(Reply reply) when peers.recordAndCheckSender(reply) ->
                  onReply(effect, pending, liveness, reply);
              case Replied stranger -> Behaviors.same();
            });
  }

  private Behavior<Command> onReply(
      Effect.SendHeartbeats effect,
      PendingHeartbeats pending,
      WitnessLiveness liveness,
      Reply reply) {
    return switch (reply.answer()) {
      case Answer.HeartbeatAcked acked when acked.epoch().equals(effect.epoch()) -> {
        if (acked.revision() < effect.revision() && !reply.from().equals(peers.me())) {
          coordinator.tell(new Event.WitnessBehind(reply.from(), acked.revision()));
        }
        PendingHeartbeats.Counted counted =
            pending.acknowledged(acked.sequence(), reply.from(), effect.voters());
        counted
            .renewal()
            .ifPresent(
                renewal ->
                    coordinator.tell(
                        new Event.LeaseExtended(
                            effect.epoch(),
                            new Moment(renewal.until()),
                            new Moment(renewal.sentAt()))));
        counted.renewal().ifPresent(renewal -> lease.renewed(renewal, System.nanoTime()));
        if (counted.renewal().isPresent() && acked.sequence() == pending.sequence()) {
          timers.cancel(Tick.UNANSWERED);
        }
        WitnessLiveness heard = liveness.heard(reply.from(), System.nanoTime());
        yield sending(effect, counted.pending(), reportChanges(liveness, heard));
      }
      case Answer.Refused no -> {
        coordinator.tell(
            new Event.HeartbeatRefused(no.promise(), no.clusterState(), no.resignation()));
        yield Behaviors.same();
      }
      case Answer.WithRecord other -> Behaviors.same();
      case Answer.Confirmation other -> Behaviors.same();
      case Answer.ToOperator other -> Behaviors.same();
    };
  }

  /** Sends the next periodic heartbeat, which may skip the arbiters. */
  private PendingHeartbeats sendNext(Effect.SendHeartbeats effect, PendingHeartbeats pending) {
    Set<MemberId> all = peers.members();
    Set<MemberId> to = pending.recipients(all, peers.arbiters(), effect.voters());
    if (!to.equals(all)) {
      timers.startSingleTimer(Tick.UNANSWERED, interval.dividedBy(2));
    }
    return send(effect, pending, to);
  }

  private PendingHeartbeats send(
      Effect.SendHeartbeats effect, PendingHeartbeats pending, Set<MemberId> to) {
    long now = System.nanoTime();
    PendingHeartbeats next = pending.send(now, lease.next(now).toNanos());
    long sequence = next.sequence();
    Request.Heartbeat heartbeat =
        new Request.Heartbeat(
            effect.epoch(),
            effect.revision(),
            sequence,
            next.askedNanos(),
            skipsReplay.getAsBoolean());
    to.forEach(member -> peers.send(member, heartbeat, sequence, replyTo));
    report(lease.longer(now));
    return next;
  }

  private void report(Optional<LongerLease> longer) {
    if (longer.isPresent() != reported.isPresent()) {
      longer.ifPresentOrElse(
          it ->
              LOG.info(
                  "this primary asks for a lease of {} ms, because {}", it.millis(), it.reason()),
          () -> LOG.info("this primary asks for the configured lease again"));
    }
    reported = longer;
    status.accept(longer);
  }
}
