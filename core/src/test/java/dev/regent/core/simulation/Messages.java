package dev.regent.core.simulation;

import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.util.function.Consumer;

/** Messages between members, and those of another cluster. */
final class Messages {
  private final World world;
  private final Scheduler scheduler;
  private final Links links;

  Messages(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.links = world.links();
  }

  void send(Node from, MemberId to, Request request, Consumer<Answer> reply) {
    if (!from.knows(to)) {
      return;
    }
    MemberId sender = from.member().me();
    Consumer<Answer> back =
        answer ->
            links.send(
                to,
                sender,
                () -> {
                  world.trace(sender, () -> "  " + to + " answers " + answer);
                  scheduler.in(
                      from.life(),
                      0,
                      () -> {
                        if (from.knows(to)) {
                          note(to, request, answer);
                          reply.accept(answer);
                        }
                      });
                });
    links.send(sender, to, () -> deliver(sender, world.member(to), request, back));
  }

  private void note(MemberId by, Request request, Answer answer) {
    if (request instanceof Request.RecordClusterState(var clusterState)
        && answer instanceof Answer.ClusterStateRecorded) {
      world.history().confirmed(clusterState, by);
    }
  }

  /** Sends a message of another cluster, which is ignored because of its cluster hash (S1). */
  void stray(MemberId from, Member to, Request request) {
    world.trace(to.me(), () -> "another cluster's request: " + request);
    if (!world.keeps(ShellClause.S1_STRANGERS_ARE_REFUSED)) {
      deliver(from, to, request, answer -> {});
    }
  }

  private void deliver(MemberId from, Member to, Request request, Consumer<Answer> reply) {
    Node target = to.node();
    if (target != null) {
      scheduler.in(target.life(), 0, () -> target.receive(from, request, reply));
    }
  }
}
