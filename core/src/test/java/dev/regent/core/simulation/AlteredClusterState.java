package dev.regent.core.simulation;

import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Answered;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.KnownBuilder;
import dev.regent.protocol.values.ClusterState;
import java.util.Optional;
import java.util.function.UnaryOperator;

/** Replaces the cluster state in an event. */
final class AlteredClusterState {
  private AlteredClusterState() {}

  static Event telling(Event event, UnaryOperator<Optional<ClusterState>> other) {
    return switch (event) {
      case Event.WitnessReported e ->
          new Event.WitnessReported(
              e.promise(), other.apply(e.clusterState()), e.resignation(), e.detached());
      case Event.HeartbeatRefused e ->
          new Event.HeartbeatRefused(e.promise(), other.apply(e.clusterState()), e.resignation());
      case Answered(long round, var from, Answer answer) ->
          new Answered(round, from, telling(answer, other));
      case Event.Ticked rest -> event;
      case Event.FromMembers rest -> event;
      case Event.FromDatabase rest -> event;
      case Event.FromOperator rest -> event;
    };
  }

  private static Answer telling(Answer answer, UnaryOperator<Optional<ClusterState>> other) {
    return switch (answer) {
      case Answer.Refused no ->
          new Answer.Refused(
              no.promise(), other.apply(no.clusterState()), no.resignation(), no.reason());
      case Answer.VoteGranted vote ->
          new Answer.VoteGranted(
              vote.epoch(), other.apply(vote.clusterState()), vote.resignation());
      case Answer.Known known ->
          KnownBuilder.from(known).clusterState(other.apply(known.clusterState())).build();
      case Answer.Confirmation rest -> answer;
      case Answer.ToOperator rest -> answer;
    };
  }
}
