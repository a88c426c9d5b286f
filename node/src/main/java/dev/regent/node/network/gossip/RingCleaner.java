package dev.regent.node.network.gossip;

import java.time.Duration;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.UniqueAddress;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.ClusterCommand;
import org.apache.pekko.cluster.typed.Down;

/**
 * Marks a member as down in the gossip ring when no node can reach it. This is necessary because
 * Pekko cannot admit a restarted member while the ring has an unreachable one. The unreachable
 * member has {@code down-after} to return, unless a restarted member is waiting. Only gossip is
 * affected: the cluster state still lists the member.
 */
final class RingCleaner {

  sealed interface Command {}

  record ViewChanged(GossipView view) implements Command {}

  private record Due(UniqueAddress incarnation, Duration after) implements Command {}

  private final RingMembers ringMembers;
  private final Duration downAfter;
  private final ActorRef<ClusterCommand> ring;
  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;

  private RingCleaner(
      RingMembers ringMembers,
      Duration downAfter,
      ActorRef<ClusterCommand> ring,
      ActorContext<Command> context,
      TimerScheduler<Command> timers) {
    this.ringMembers = ringMembers;
    this.downAfter = downAfter;
    this.ring = ring;
    this.context = context;
    this.timers = timers;
    context.setLoggerName(RingCleaner.class);
  }

  static Behavior<Command> create(RingMembers ringMembers, Duration downAfter) {
    return Behaviors.setup(
        context -> create(ringMembers, downAfter, Cluster.get(context.getSystem()).manager()));
  }

  static Behavior<Command> create(
      RingMembers ringMembers, Duration downAfter, ActorRef<ClusterCommand> ring) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new RingCleaner(ringMembers, downAfter, ring, context, timers)
                        .watching(Set.of())));
  }

  private Behavior<Command> watching(Set<Due> pending) {
    return Behaviors.receiveMessage(
        command ->
            switch (command) {
              case ViewChanged(GossipView view) -> {
                Duration after = view.isRemovalPending() ? Duration.ZERO : downAfter;
                Set<Due> now =
                    toDown(view, ringMembers).stream()
                        .map(incarnation -> new Due(incarnation, after))
                        .collect(Collectors.toSet());
                pending.stream().filter(due -> !now.contains(due)).forEach(timers::cancel);
                now.stream()
                    .filter(due -> !pending.contains(due))
                    .forEach(due -> timers.startSingleTimer(due, after));
                yield watching(now);
              }
              case Due(UniqueAddress incarnation, Duration after) -> {
                context
                    .getLog()
                    .warn(
                        "{} was unreachable from all members {}: removed from gossip until it is"
                            + " back",
                        incarnation.address(),
                        after.isZero()
                            ? "and delayed another member's return"
                            : "for %d s".formatted(after.toSeconds()));
                ring.tell(new Down(incarnation.address()));
                yield Behaviors.same();
              }
            });
  }

  /**
   * Returns the incarnations (runs of a member's gossip actor system) that this node should mark as
   * down if they stay unreachable. Only one node does the marking: the first reachable member in
   * the member list, provided that it can reach a majority. On every other node the result is
   * empty.
   */
  static Set<UniqueAddress> toDown(GossipView view, RingMembers ringMembers) {
    var reached = view.reached(ringMembers);
    boolean mine = ringMembers.first(reached).filter(ringMembers.me()::equals).isPresent();
    return mine && ringMembers.isMajority(reached) ? view.unheard() : Set.of();
  }
}
