package dev.regent.node.wiring;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Event;
import dev.regent.core.report.Change;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.ServerContext;
import dev.regent.node.consensus.coordinator.CurrentState;
import dev.regent.node.observation.doctor.check.PortReachability;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/** Implements {@link MemberContext}. */
record MemberAccess(
    NodeContext node,
    CurrentState state,
    Consumer<Change> history,
    Optional<ServerContext> server,
    CompletionStage<Handles> started)
    implements MemberContext {
  @Override
  public NodeSettings settings() {
    return node.settings();
  }

  @Override
  public WrittenSettings settingsInForce() {
    return node.inForce().now();
  }

  @Override
  public NodeSettings.Timing timing() {
    return node.settingsWithCurrentTiming().timing();
  }

  @Override
  public Config readConfiguration() {
    return node.services().configuration().get();
  }

  @Override
  public MemberList memberList() {
    return node.currentMembers().memberList();
  }

  @Override
  public Optional<Member> me() {
    return node.currentMembers().member(node.currentMembers().me());
  }

  @Override
  public List<Member> others() {
    return node.currentMembers().others();
  }

  @Override
  public MemberStatus status() {
    return state.observe().status();
  }

  @Override
  public CompletionStage<ClusterStatus> clusterStatus() {
    return started.thenCompose(handles -> handles.status().get());
  }

  @Override
  public boolean serves() {
    return state.observe().serves();
  }

  @Override
  public boolean admitsPoolers() {
    return state.admitsPoolers();
  }

  @Override
  public boolean isUpgrading() {
    return state.isUpgrading();
  }

  @Override
  public Optional<ClusterState> beforeForcedPromotion() {
    return state.beforeForcedPromotion();
  }

  @Override
  public void reportPooler(String name, boolean isPaused) {
    var unused =
        started.thenAccept(
            handles -> handles.coordinator().tell(new Event.PoolerSeen(name, isPaused)));
  }

  @Override
  public void record(Change change) {
    history.accept(change);
  }

  @Override
  public List<Finding> checkPort(List<Member> members, int port) {
    return PortReachability.blocked(members, port);
  }

  @Override
  public boolean isShared() {
    return node.services().isShared();
  }
}
