package dev.regent.core.simulation.member;

import dev.regent.core.decision.FailoverPolicy;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Moment;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.State;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A member's environment: time, the network, the other members and the observers. */
public interface Environment {

  /** The decision: the production one, or one with a broken clause. */
  @FunctionalInterface
  interface Core {
    Core PRODUCTION =
        (rules, state, event, now) -> FailoverPolicy.decide(rules, state, event, new Moment(now));

    Transition decide(Rules rules, State state, Event event, long now);
  }

  Scheduler scheduler();

  Links links();

  Core core();

  SimulatedWitness.Ballot ballot();

  Server server(MemberId member);

  Member member(MemberId member);

  /** The probability that a disk or database operation fails. */
  double failures();

  Pace pace();

  /** The time between two heartbeats of a primary, in nanoseconds. */
  long heartbeatInterval();

  /** The probability that gossip is wrong, per check of another member. */
  double mistakes();

  /** Sends a request to a member; the answer comes to the node that asked, if it still runs. */
  void post(Node from, MemberId to, Request request, Consumer<Answer> reply);

  /** A node exited with that status and message. */
  void exited(Node node, int status, String sentence);

  /** The member's witness has written its record. */
  void recorded(Member member);

  /** Whether a fault prevents this effect. */
  boolean prevents(Node node, Effect effect);

  /** The member is about to rewind or replace its data directory. */
  void replacing(Node node, Preserved preserved);

  /** A member has deleted a data directory. */
  void deleted();

  void decided(Node node, Event event, Transition transition);

  void trace(MemberId who, Supplier<String> what);

  /** Whether the modeled actuators follow this clause. A mutation may break it. */
  boolean keeps(ShellClause clause);
}
