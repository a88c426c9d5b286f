package dev.regent.node.network.gossip;

import dev.regent.node.network.pekko.ReachabilityTable;
import dev.regent.node.network.pekko.ReachabilityTable.Missing;
import dev.regent.protocol.values.MemberId;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.eventstream.EventStream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.ClusterEvent.ClusterDomainEvent;
import org.apache.pekko.cluster.ClusterEvent.MemberEvent;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.SelfRemoved;
import org.apache.pekko.cluster.typed.Subscribe;
import org.apache.pekko.remote.artery.ThisActorSystemQuarantinedEvent;

/**
 * Reports which members this node's failure detector can reach, and whether this node has been
 * expelled from the gossip ring (the Pekko cluster in which the members monitor each other). The
 * sensor sends a report at each change and makes no decisions.
 */
final class GossipSensor {

  /**
   * A report from one {@link RingSystem}. The generation is that system's sequence number. It lets
   * the receiver ignore reports from a system that has since been replaced.
   */
  sealed interface Report {
    long generation();
  }

  /**
   * The current state of the ring.
   *
   * @param welcomed whether a ring has accepted this node
   * @param up whether this node has also reached the status "up" in that ring
   */
  record Seen(
      long generation, boolean welcomed, boolean up, Set<MemberId> reached, Set<MemberId> lost)
      implements Report {
    static Seen nothing(long generation) {
      return new Seen(generation, false, false, Set.of(), Set.of());
    }
  }

  /** The ring has expelled this ring system, which must now be replaced. */
  record Expelled(long generation, String reason) implements Report {}

  /** An event from Pekko's cluster extension. */
  sealed interface Event {}

  private record Changed(Member member) implements Event {}

  private record Observed(Set<Missing> missing) implements Event {}

  private record Ended(String reason) implements Event {}

  private final ActorSystem<?> ring;
  private final RingMembers ringMembers;
  private final ActorRef<Report> to;
  private final ActorRef<? super RingCleaner.Command> ringCleaner;

  private GossipSensor(
      ActorSystem<?> ring,
      RingMembers ringMembers,
      ActorRef<Report> to,
      ActorRef<? super RingCleaner.Command> ringCleaner) {
    this.ring = ring;
    this.ringMembers = ringMembers;
    this.to = to;
    this.ringCleaner = ringCleaner;
  }

  static Behavior<Event> create(
      long generation,
      RingMembers ringMembers,
      ActorRef<Report> to,
      ActorRef<? super RingCleaner.Command> ringCleaner) {
    return Behaviors.setup(
        context -> {
          Cluster cluster = Cluster.get(context.getSystem());
          subscribe(context, cluster, MemberEvent.class, event -> new Changed(event.member()));
          ReachabilityTable.subscribe(context, Observed::new);
          subscribe(
              context,
              cluster,
              SelfRemoved.class,
              event -> new Ended("the other members removed it"));
          context
              .getSystem()
              .eventStream()
              .tell(
                  new EventStream.Subscribe<>(
                      ThisActorSystemQuarantinedEvent.class,
                      context.messageAdapter(
                          ThisActorSystemQuarantinedEvent.class,
                          event ->
                              new Ended(
                                  "%s quarantined its connection"
                                      .formatted(event.remoteAddress())))));
          return new GossipSensor(context.getSystem(), ringMembers, to, ringCleaner)
              .in(GossipView.empty(cluster.selfMember().uniqueAddress()), Seen.nothing(generation));
        });
  }

  private static <E extends ClusterDomainEvent> void subscribe(
      ActorContext<Event> context,
      Cluster cluster,
      Class<E> type,
      org.apache.pekko.japi.function.Function<E, Event> translation) {
    cluster.subscriptions().tell(Subscribe.create(context.messageAdapter(type, translation), type));
  }

  private Behavior<Event> in(GossipView view, Seen last) {
    return Behaviors.receiveMessage(
        event ->
            switch (event) {
              case Changed(Member member) -> {
                if (member.uniqueAddress().equals(view.self())
                    && member.status().equals(MemberStatus.down())) {
                  to.tell(new Expelled(last.generation(), "it was marked as down"));
                }
                yield seen(view.with(member.uniqueAddress(), member.status()), last);
              }
              case Observed(Set<Missing> missing) -> seen(view.with(missing), last);
              case Ended(String reason) -> {
                to.tell(new Expelled(last.generation(), reason));
                yield Behaviors.same();
              }
            });
  }

  private Behavior<Event> seen(GossipView view, Seen last) {
    RingScheduler.changed(ring);
    Seen now =
        new Seen(
            last.generation(),
            view.hasJoined(),
            view.isUp(),
            view.reached(ringMembers),
            view.lost(last.lost(), ringMembers));
    if (!now.equals(last)) {
      to.tell(now);
    }
    ringCleaner.tell(new RingCleaner.ViewChanged(view));
    return in(view, now);
  }
}
