package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Event.Directory;
import dev.regent.core.decision.state.Facts;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.decision.state.RejoinAttempts;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.values.Retention;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Simulates operators, who stop and start members, switch over, pause, reclone standbys, and add
 * and remove members.
 */
final class Operators {
  private final World world;
  private final Scheduler scheduler;
  private final Set<MemberId> keeping = new HashSet<>();

  Operators(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
  }

  private void tell(Member member, Event event) {
    Node node = member.node();
    if (node != null) {
      scheduler.in(node.life(), 0, () -> node.tell(event));
    }
  }

  /** Stops the member like {@code docker stop}: gracefully first, and by force after a deadline. */
  void stop(Member victim) {
    Node node = victim.node();
    if (node == null || node.life().isDead()) {
      return;
    }
    victim.wanted(false);
    tell(victim, new Event.StopRequested());
    long deadline = world.setting().timing().handover().toNanos() + 5 * Scheduler.SECOND;
    scheduler.after(
        deadline,
        () -> {
          if (victim.node() == node && !node.life().isDead()) {
            world.crash(victim);
          }
        });
    scheduler.after(scheduler.between(0, 2 * deadline), () -> comeBack(victim, node));
  }

  private void comeBack(Member victim, Node stopped) {
    if (!stopped.life().isDead()) {
      scheduler.after(Scheduler.SECOND, () -> comeBack(victim, stopped));
      return;
    }
    victim.wanted(true);
    world.bootIfDown(victim);
  }

  /** Starts a member that is down. A member that is stopping is started after it has exited. */
  void mend(Member member) {
    Node node = member.node();
    if (node != null && !node.life().isDead() && !member.isWanted()) {
      comeBack(member, node);
    } else {
      member.wanted(true);
      world.bootIfDown(member);
    }
  }

  /** Changes the settings like {@code regent reload}: in PostgreSQL first, then in the decision. */
  void changeCommits(Member member, Rules.Commits commits) {
    member.commits(commits);
    Node node = member.node();
    if (node != null) {
      scheduler.in(
          node.life(),
          scheduler.between(0, 100 * Scheduler.MILLI),
          () -> node.tell(new Event.CommitsChanged(commits)));
    }
  }

  /** Requests a promotion by the trigger file. */
  void askForPromotion(Member member) {
    tell(member, new Event.PromotionRequested());
  }

  /** Forces the standby's promotion while all other members are off. */
  void force(Member standby) {
    Set<MemberId> off = new HashSet<>(world.setting().members());
    off.remove(standby.me());
    tell(
        standby,
        new Event.CommandReceived(new OperatorCommand.ForcePromotion(standby.me(), off, 1), -1));
  }

  /**
   * Promotes the member with the most WAL by force if restored disks have left no electable copy.
   * No fault within the guarantees may need that.
   */
  void forceIfNobodyServes() {
    if (!world.laws().isBeyondGuarantees()
        || world.members().stream().anyMatch(it -> it.server().serves())) {
      return;
    }
    // A forced promotion would hide a promotion that hangs.
    if (world.members().stream().anyMatch(Operators::isPromoting)) {
      scheduler.after(Scheduler.SECOND, this::forceIfNobodyServes);
      return;
    }
    Member best =
        world.members().stream()
            .filter(it -> it.server().hasDirectory())
            .max(Comparator.comparing(it -> it.server().directory().written().position()))
            .orElseThrow();
    List<Member> others = world.members().stream().filter(it -> it != best).toList();
    others.forEach(world::crash);
    scheduler.after(2 * Scheduler.SECOND, () -> force(best));
    scheduler.after(4 * Scheduler.SECOND, () -> others.forEach(world::bootIfDown));
    scheduler.after(10 * Scheduler.SECOND, this::forceIfNobodyServes);
  }

  private static boolean isPromoting(Member member) {
    Node node = member.node();
    return node != null && member.isUp() && node.state().phase() instanceof Phase.Promoting;
  }

  void restart(Member standby) {
    tell(standby, new Event.CommandReceived(new OperatorCommand.Restart(standby.me()), -1));
  }

  /** Reclones a standby. Like the command, it retries while commits wait for that standby. */
  void reinitialize(Member standby) {
    for (int again = 0; again < 8; again++) {
      scheduler.after(again * 250L * Scheduler.MILLI, () -> discard(standby));
    }
  }

  private void discard(Member standby) {
    if (standby.server().hasDirectory()) {
      world.laws().lastCopy().discard(standby.server().directory().copy());
    }
    tell(
        standby,
        new Event.CommandReceived(new OperatorCommand.Reinitialize(standby.me(), true), -1));
  }

  /**
   * Checks that no ordinary fault makes a copy count as diverged (S16). An operator discards a copy
   * only if its member has given up, because even a clone of the primary contradicts the history.
   * Every other member must rejoin without help.
   */
  void noticeKeptData(Member member, Transition transition) {
    Facts facts = transition.next().facts();
    RejoinAttempts attempts = facts.data().rejoinAttempts();
    Optional<String> kept = attempts.kept();
    for (Effect effect : transition.effects()) {
      if (effect instanceof Effect.Clone(var source, Retention retention)
          && retention.scope() == Retention.Scope.DIVERGED
          && member.server().hasDirectory()) {
        kept = retention.doubt();
      }
    }
    if (kept.isEmpty()) {
      return;
    }
    Optional<String> system = facts.data().directory().flatMap(Directory::systemId);
    // Finishing an upgrade or a restore drops the history that a member needs if it was down.
    boolean missedFinish =
        kept.get().contains("the promotions after its timeline")
            && facts
                .clusterState()
                .filter(it -> !it.formerSystem().map(DatabaseSystem::id).equals(system))
                .filter(it -> !it.systemId().equals(system))
                .isPresent();
    if (!world.setting().scenario().leavesCommitsBehind()
        && !missedFinish
        && !world.setting().forgetsPromotions()) {
      throw new Violation("KeptWithoutCause", "%s: %s".formatted(member.me(), kept.get()));
    }
    // A short history can lack the timeline of a primary that is being promoted.
    if ((world.laws().isBeyondGuarantees() || world.setting().forgetsPromotions())
        && attempts.kept().isPresent()
        && attempts.ofPrimary()
        && keeping.add(member.me())) {
      Optional<Copy> stuck = facts.copy();
      scheduler.after(
          2 * Scheduler.SECOND,
          () -> {
            keeping.remove(member.me());
            if (stuck.stream().allMatch(member.server()::runsOn)) {
              discard(member);
            }
          });
    }
  }

  /** Requests a switchover without naming a target. */
  void switchOver() {
    order(new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()));
  }

  /** Upgrades to another major version, with this limit on the downtime. */
  void upgrade(long limit) {
    order(new OperatorCommand.Upgrade(18, limit / Scheduler.MILLI));
  }

  /**
   * Like the real command, this first checks that no kept copy is missing, and repeats the request
   * if the check for writes takes long.
   */
  void undoUpgrade() {
    if (!keptCopies().stream().allMatch(this::isIntact)) {
      return;
    }
    order(new OperatorCommand.UndoUpgrade(false));
    scheduler.after(
        scheduler.between(0, 50 * Scheduler.MILLI),
        () -> order(new OperatorCommand.UndoUpgrade(false)));
  }

  /** Switches the cluster to a database that was restored from a backup. */
  void restore() {
    allowReplacement();
    order(new OperatorCommand.Restore(Long.toUnsignedString(scheduler.random().nextLong())));
  }

  /** Like the command, this first checks that at most one of several kept copies is missing. */
  void undoRestore() {
    List<Copy> holders = keptCopies();
    long missing = holders.stream().filter(copy -> !isIntact(copy)).count();
    if (missing > Math.min(1, holders.size() - 1)) {
      return;
    }
    allowReplacement();
    order(new OperatorCommand.UndoRestore());
  }

  private List<Copy> keptCopies() {
    return world
        .history()
        .inForce()
        .flatMap(ClusterState::formerSystem)
        .map(former -> former.inSync().copies())
        .orElse(List.of());
  }

  private boolean isIntact(Copy copy) {
    return world.server(copy.member()).hasIntact(copy);
  }

  void finishRestore() {
    order(new OperatorCommand.FinishRestore());
  }

  private void allowReplacement() {
    world
        .history()
        .inForce()
        .map(clusterState -> world.server(clusterState.primary()))
        .filter(Server::hasDirectory)
        .ifPresent(primary -> primary.directory().written().timeline().allowReplacement());
  }

  void finishUpgrade() {
    order(new OperatorCommand.FinishUpgrade());
  }

  void switchOver(MemberId to) {
    order(new OperatorCommand.SwitchOver(Optional.of(to), Optional.empty()));
  }

  /** Requests a switchover to the first site until it succeeds. */
  void returnToFirstSite() {
    MemberList all = world.setting().memberList();
    MemberId first = world.setting().data().getFirst();
    boolean away =
        world
            .history()
            .inForce()
            .filter(it -> !all.siteOf(it.primary()).equals(all.siteOf(first)))
            .isPresent();
    if (away) {
      switchOver(first);
      scheduler.after(Scheduler.SECOND, this::returnToFirstSite);
    }
  }

  void pause(long duration) {
    order(new OperatorCommand.Pause());
    scheduler.after(duration, this::resume);
  }

  /** Adds the missing members, and repeats that as the command does, until it is recorded. */
  void addAll() {
    MemberList wanted = world.setting().memberList();
    wanted.members().stream()
        .filter(member -> !memberList().members().contains(member))
        .findFirst()
        .ifPresent(
            member -> {
              order(new OperatorCommand.Add(member));
              scheduler.after(Scheduler.SECOND, this::addAll);
            });
  }

  /** Removes the member. The command is rejected if the cluster needs that member. */
  void remove(MemberId member) {
    order(new OperatorCommand.Remove(member));
  }

  private MemberList memberList() {
    MemberList founding =
        world
            .setting()
            .newcomer()
            .map(world.setting().memberList()::without)
            .orElse(world.setting().memberList());
    return world.history().inForce().flatMap(ClusterState::memberList).orElse(founding);
  }

  private void order(OperatorCommand command) {
    world
        .history()
        .inForce()
        .ifPresent(
            clusterState ->
                tell(world.member(clusterState.primary()), new Event.CommandReceived(command, -1)));
  }

  /**
   * Repeats the resume command until the pause ends, first on the primary and then on other
   * members.
   */
  void resume() {
    if (world.members().stream().noneMatch(Operators::knowsOfAPause)) {
      return;
    }
    order(new OperatorCommand.Resume(true));
    for (MemberId member : world.setting().data()) {
      scheduler.after(
          scheduler.between(100, 1000) * Scheduler.MILLI,
          () ->
              tell(
                  world.member(member),
                  new Event.CommandReceived(new OperatorCommand.Resume(true), -1)));
    }
    scheduler.after(2 * Scheduler.SECOND, this::resume);
  }

  /** A pause that only one member has recorded may still come into force. */
  private static boolean knowsOfAPause(Member member) {
    return member
        .record()
        .flatMap(SimulatedWitness.OnDisk::clusterState)
        .filter(ClusterState::paused)
        .isPresent();
  }
}
