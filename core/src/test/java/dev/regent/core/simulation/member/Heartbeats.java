package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.lease.SimulatedHeartbeat;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Voters;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The primary's heartbeats, counted by the production code. */
final class Heartbeats {
  private final Node node;
  private final SimulatedHeartbeat heartbeat;
  private Effect.@Nullable SendHeartbeats effect;
  private long series;

  Heartbeats(Node node) {
    this.node = node;
    this.heartbeat =
        new SimulatedHeartbeat(
            node.member().rules().members(), node.member().rules().timing(), node.now());
  }

  void begin(Effect.SendHeartbeats next) {
    boolean sameEpoch = effect != null && effect.epoch().equals(next.epoch());
    boolean heartbeating = effect != null;
    if (!sameEpoch) {
      heartbeat.forget(node.now());
    }
    if (!heartbeating) {
      heartbeat.start(node.now());
    }
    effect = next;
    send(next, node.currentMembers());
    if (!heartbeating) {
      again(++series);
    }
  }

  void end() {
    effect = null;
    series++;
    heartbeat.forget(node.now());
  }

  private void again(long of) {
    node.later(
        node.member().clock().real(node.environment().heartbeatInterval()),
        () -> {
          if (of == series && effect != null) {
            heartbeat.news(node.now()).ifPresent(node::tell);
          }
          if (of == series && effect != null) {
            Set<MemberId> all = node.currentMembers();
            Set<MemberId> some = heartbeat.recipients(all, node.arbiters(), effect.voters());
            send(effect, some);
            if (!some.equals(all)) {
              sendToAllIfUnanswered(of);
            }
            again(of);
          }
        });
  }

  private void sendToAllIfUnanswered(long of) {
    node.later(
        node.member().clock().real(node.environment().heartbeatInterval() / 2),
        () -> {
          if (of == series && effect != null && !heartbeat.isAnswered(effect.voters())) {
            send(effect, node.currentMembers());
          }
        });
  }

  private void send(Effect.SendHeartbeats now, Set<MemberId> recipients) {
    heartbeat.setTiming(node.member().rules().timing(), node.member().adapts());
    if (!node.environment().keeps(ShellClause.S10_THE_LEASE_END_NEVER_MOVES_BACK)) {
      heartbeat.forgetAskedLease();
    }
    long sequence = heartbeat.send(node.now());
    Request.Heartbeat request =
        new Request.Heartbeat(now.epoch(), now.revision(), sequence, heartbeat.askedNanos());
    for (MemberId to : recipients) {
      node.environment().post(node, to, request, answer -> came(to, answer));
    }
  }

  private void came(MemberId from, Answer answer) {
    if (effect == null) {
      return;
    }
    switch (answer) {
      case Answer.HeartbeatAcked acked when acked.epoch().equals(effect.epoch()) -> {
        if (acked.revision() < effect.revision() && !from.equals(node.member().me())) {
          node.tell(new Event.WitnessBehind(from, acked.revision()));
        }
        if (effect != null) {
          heartbeat
              .acknowledged(
                  effect.epoch(), acked.sequence(), from, voters(from, effect), node.now())
              .ifPresent(earned -> node.tell(counted(earned)));
          heartbeat.news(node.now()).ifPresent(node::tell);
        }
      }
      case Answer.Refused no ->
          node.tell(new Event.HeartbeatRefused(no.promise(), no.clusterState(), no.resignation()));
      case Answer.WithRecord other -> {}
      case Answer.Confirmation other -> {}
      case Answer.ToOperator other -> {}
    }
  }

  private Voters voters(MemberId from, Effect.SendHeartbeats now) {
    return node.environment().keeps(ShellClause.S10_A_MAJORITY_ACKNOWLEDGES)
        ? now.voters()
        : Voters.of(List.of(from));
  }

  private Event counted(Event.LeaseExtended earned) {
    return node.environment().keeps(ShellClause.S10_LEASE_FROM_SENDING)
        ? earned
        : new Event.LeaseExtended(
            earned.epoch(),
            new Moment(node.now()).plus(node.member().rules().lease()),
            earned.sentAt());
  }
}
