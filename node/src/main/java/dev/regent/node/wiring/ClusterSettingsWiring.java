package dev.regent.node.wiring;

import dev.regent.node.jobs.Poller;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.messaging.AllMembers;
import dev.regent.node.network.settings.Members;
import dev.regent.node.network.settings.SettingsCommand;
import dev.regent.node.network.settings.SettingsReplica;
import dev.regent.node.network.settings.SettingsSpread;
import dev.regent.node.reload.SettingsReload;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Connects this member's cluster settings to the other members and to {@link SettingsReload}. No
 * message is sent until there is a cluster setting.
 */
final class ClusterSettingsWiring {
  private final ActorSystem<?> system;
  private final CurrentMembers currentMembers;
  private final SettingsReplica replica;
  private final ActorRef<SettingsReload.Command> reload;
  private final Supplier<CompletionStage<MemberStatus>> status;
  private final Members members;
  private final SettingsSpread spread;

  ClusterSettingsWiring(
      ActorSystem<?> system,
      AllMembers all,
      SettingsReplica replica,
      ActorRef<SettingsReload.Command> reload,
      Supplier<CompletionStage<MemberStatus>> status) {
    this.system = system;
    this.currentMembers = all.current();
    this.replica = replica;
    this.reload = reload;
    this.status = status;
    this.members = all::ask;
    this.spread = new SettingsSpread(replica, this::others, members, this::runBlocking);
  }

  /** Spawns the actor that sends changes to other members, and applies changes from now on. */
  void start(Function<Behavior<Poller.Command>, ActorRef<Poller.Command>> spawn) {
    ActorRef<Poller.Command> poller = spawn.apply(Behaviors.setup(context -> poller()));
    replica.onChange(
        () -> {
          reload.tell(SettingsReload.ApplyClusterSettings.NOW);
          poller.tell(new Poller.Every(spread.period()));
        });
  }

  private Behavior<Poller.Command> poller() {
    return Poller.create(
        Duration.ZERO,
        spread.period(),
        () -> CompletableFuture.runAsync(spread::tick, system.executionContext()),
        (unused, failure) -> {});
  }

  private Set<MemberId> others() {
    return currentMembers.others().stream().map(Member::name).collect(Collectors.toSet());
  }

  private void runBlocking(Runnable task) {
    system.dispatchers().lookup(DispatcherSelector.blocking()).execute(task);
  }

  /** Answers another member's request. Does not block. */
  void answer(Request.ToSettings request, Consumer<Answer> reply) {
    switch (request) {
      case Request.ShareSettings share ->
          runBlocking(() -> reply.accept(replica.merge(share.settings())));
      case Request.CheckSetting check -> reload.tell(new SettingsReload.Check(check, reply));
      case Request.DescribeSettings(String key) ->
          reload.tell(new SettingsReload.Describe(key, reply));
    }
  }

  /** Sends the cluster settings to a member that inquires, as every member does when it starts. */
  void heard(MemberId from, Request request) {
    if (request instanceof Request.Inquire && !from.equals(currentMembers.me())) {
      spread.sendTo(from);
    }
  }

  /** Prepares one run of {@code regent config}. Blocks. */
  SettingsCommand command() {
    MemberList memberList = currentMembers.memberList();
    Voters voters =
        status
            .get()
            .toCompletableFuture()
            .join()
            .clusterState()
            .map(ClusterState::voters)
            .orElseGet(() -> Voters.of(memberList.names()));
    return new SettingsCommand(currentMembers.me(), memberList, voters, members);
  }
}
