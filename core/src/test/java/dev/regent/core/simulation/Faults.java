package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Transition;
import dev.regent.core.simulation.FaultMix.Kind;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.scenario.ScenarioCluster;
import dev.regent.protocol.messages.Request;
import java.time.Duration;
import java.util.List;

/** Draws faults and operator commands from the seed until the final, fault-free part of the run. */
final class Faults {
  private final World world;
  private final Scheduler scheduler;
  private final Triggers triggers = new Triggers();
  private final Operators operators;
  private final FaultInjection injection;
  private final FaultMix mixture;
  private final double spite;
  private boolean begun;
  private boolean over;

  Faults(World world) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.operators = new Operators(world);
    this.injection = new FaultInjection(world, triggers, operators);
    this.spite = scheduler.random().nextInt(3) == 0 ? 0 : scheduler.random().nextDouble() * 0.1;
    this.mixture = new FaultMix(scheduler.random());
  }

  /** Injects a fault between two effects of an important decision. */
  void onDecision(Member member, Transition transition) {
    operators.noticeKeptData(member, transition);
    if (!begun || over) {
      return;
    }
    triggers.decided(
        new ScenarioCluster.Decided(member, transition.effects(), transition.next().phase()));
    if (spite == 0 || isDirected()) {
      return;
    }
    for (Effect effect : transition.effects()) {
      if (matters(effect) && scheduler.chance(spite)) {
        Member victim = scheduler.random().nextInt(4) == 0 ? another(member) : member;
        scheduler.after(scheduler.around(2 * Scheduler.MILLI), () -> strike(victim));
        return;
      }
    }
  }

  FaultInjection injection() {
    return injection;
  }

  void onPromotion(Member member) {
    triggers.promoted(member);
  }

  static boolean matters(Effect effect) {
    return (effect instanceof Effect.Ask ask && isRecorded(ask.request()))
        || (effect instanceof Effect.ToServer instruction && isLasting(instruction));
  }

  private static boolean isRecorded(Request request) {
    return request instanceof Request.RequestVote
        || request instanceof Request.RecordClusterState
        || request instanceof Request.Resign;
  }

  private static boolean isLasting(Effect.ToServer instruction) {
    return !(instruction instanceof Effect.Start
        || instruction instanceof Effect.Checkpoint
        || instruction instanceof Effect.PrepareUpgrade
        || instruction instanceof Effect.PrepareRestore
        || instruction instanceof Effect.DrainConsumers
        || instruction instanceof Effect.DropFormer
        || instruction instanceof Effect.RecordConfirmed
        || instruction instanceof Effect.RecordDamageSwitchover
        || instruction instanceof Effect.Follow);
  }

  void begin() {
    begun = true;
    if (isDirected()) {
      scheduler.after(scheduler.between(0, Scheduler.SECOND), this::strikeDirected);
    } else {
      scheduler.after(scheduler.between(0, pause()), this::strikeAgain);
    }
    if (!isDirected() && world.setting().leasesDiffer()) {
      reloadLease();
    }
    if (!isDirected() && world.setting().seed() % 13 < 3) {
      world.manualFailovers().begin();
    }
    if (world.setting().newcomer().isPresent()) {
      scheduler.after(scheduler.between(0, 2 * Scheduler.SECOND), this::changeMembers);
    }
    if (world.setting().upgrades()) {
      scheduler.after(scheduler.between(0, 2 * Scheduler.SECOND), this::upgrade);
    }
    if (world.setting().restores()) {
      scheduler.after(scheduler.between(0, 2 * Scheduler.SECOND), this::restore);
    }
  }

  /** Raises or lowers the lease of a running member, or lets it adapt. */
  private void reloadLease() {
    if (over) {
      return;
    }
    Member member = world.members().get(scheduler.random().nextInt(world.members().size()));
    Duration lease =
        world.setting().timing().lease().multipliedBy(scheduler.random().nextInt(1, 4));
    if (member.isUp()) {
      world.trace(member.me(), () -> "reads: lease " + lease.toMillis() + " ms");
      member.reloadLease(lease);
      member.adaptLease(scheduler.chance(0.5));
    }
    scheduler.after(scheduler.between(0, Scheduler.SECOND), this::reloadLease);
  }

  /** Restores the cluster from a backup, undoes the restore, or finishes it. */
  private void restore() {
    if (over) {
      return;
    }
    switch (scheduler.random().nextInt(5)) {
      case 0 -> operators.finishRestore();
      case 1, 2 -> operators.undoRestore();
      default -> operators.restore();
    }
    scheduler.after(scheduler.between(Scheduler.SECOND, 4 * Scheduler.SECOND), this::restore);
  }

  /** Starts an upgrade, rolls it back if no client has been admitted, or finishes it. */
  private void upgrade() {
    if (over) {
      return;
    }
    switch (scheduler.random().nextInt(4)) {
      case 0 -> operators.finishUpgrade();
      case 1 -> operators.undoUpgrade();
      default -> operators.upgrade(scheduler.between(Scheduler.SECOND / 2, 20 * Scheduler.SECOND));
    }
    scheduler.after(scheduler.between(Scheduler.SECOND, 4 * Scheduler.SECOND), this::upgrade);
  }

  /** Adds the members that are missing, or removes any one. */
  private void changeMembers() {
    if (over) {
      return;
    }
    if (scheduler.chance(0.6)) {
      operators.addAll();
    } else {
      operators.remove(another(world.members().getFirst()).me());
    }
    scheduler.after(scheduler.between(Scheduler.SECOND, 5 * Scheduler.SECOND), this::changeMembers);
  }

  private void strikeDirected() {
    if (!over) {
      scheduler.after(world.setting().scenario().strike(injection), this::strikeDirected);
    }
  }

  private boolean isDirected() {
    return world.setting().scenario().settings().isPresent();
  }

  private long pause() {
    return world.setting().pause() * Scheduler.MILLI;
  }

  private void strikeAgain() {
    strike(world.members().get(scheduler.random().nextInt(world.members().size())));
    if (!over) {
      scheduler.after(scheduler.between(pause() / 10, 2 * pause()), this::strikeAgain);
    }
  }

  private void strike(Member victim) {
    if (!over) {
      Kind kind = mixture.draw();
      world.trace(victim.me(), () -> "FAULT " + kind);
      happen(kind, victim);
    }
  }

  /** Returns a fault's duration: usually about one lease, and occasionally much longer. */
  private long duration() {
    return scheduler.random().nextInt(4) == 0
        ? scheduler.between(Scheduler.SECOND, 8 * Scheduler.SECOND)
        : scheduler.between(10 * Scheduler.MILLI, 2 * Scheduler.SECOND);
  }

  private void happen(Kind kind, Member victim) {
    long lasting = duration();
    long until = scheduler.now() + lasting;
    switch (kind) {
      case CRASH -> {
        world.crash(victim);
        restart(victim);
      }
      case LOSE_POWER -> {
        injection.powerOff(victim);
        restart(victim);
      }
      case BLACKOUT ->
          world
              .members()
              .forEach(
                  each -> {
                    injection.powerOff(each);
                    restart(each);
                  });
      case KILL_NODE -> {
        world.killNode(victim);
        restart(victim);
      }
      case KILL_POSTGRES -> victim.server().end();
      case HANG_POSTGRES ->
          victim.server().life().freeze(scheduler.chance(0.3) ? Long.MAX_VALUE / 2 : until);
      case LOCK_CATALOGS -> victim.server().lock(lasting);
      case BACKLOG -> {
        victim.server().slowReplay(scheduler.between(2_000, 20_000), 2 * lasting);
        world.members().forEach(each -> each.server().writeBulk(scheduler.between(0, 60_000)));
      }
      case STALL_DISK -> injection.stallDisk(victim, lasting);
      case FREEZE -> injection.freeze(victim, lasting);
      case FREEZE_NODE -> {
        if (victim.container().runs(scheduler.now())) { // The node resumes when its container does.
          injection.freezeNode(victim, until);
        }
      }
      case CUT_ONE_WAY -> injection.cut(victim, another(victim), lasting);
      case CUT_LINK -> injection.cutLink(victim, another(victim), lasting);
      case ISOLATE -> injection.isolate(victim, lasting);
      case STOP -> operators.stop(victim);
      case SWITCH_OVER -> {
        if (world.setting().remote().isPresent() && scheduler.chance(0.5)) {
          operators.switchOver(victim.me()); // The target may be in another site.
        } else {
          operators.switchOver();
        }
      }
      case PAUSE -> operators.pause(duration());
      case REINITIALIZE -> operators.reinitialize(victim);
      case ASK_FOR_PROMOTION -> operators.askForPromotion(victim);
      case LOSE_DISK -> {
        if (injection.loseDisk(victim)) {
          restart(victim);
        }
      }
      case DAMAGE -> {
        if (injection.damage(victim)) {
          restart(victim);
        }
      }
      case RECYCLE_WAL -> injection.recycleWal(victim);
      case RESTORE -> restoreLater(victim, lasting);
      case LOSE_RECORD -> {
        if (injection.loseRecord(victim)) {
          restart(victim);
        }
      }
    }
  }

  private void restoreLater(Member victim, long age) {
    if (victim.server().hasDirectory()) {
      DataDirectory backup = injection.backUp(victim);
      injection.after(
          age,
          () -> {
            if (injection.restore(victim, backup)) {
              restart(victim);
            }
          });
    }
  }

  private Member another(Member than) {
    List<Member> others = world.members().stream().filter(each -> each != than).toList();
    return others.get(scheduler.random().nextInt(others.size()));
  }

  private void restart(Member member) {
    long quick = scheduler.between(5, 300) * Scheduler.MILLI;
    scheduler.after(scheduler.chance(0.4) ? quick : duration(), () -> injection.boot(member));
  }

  /** Repairs all faults and starts stopped members. Frozen members resume as scheduled. */
  void end() {
    over = true;
    injection.end();
    world.calm();
    for (Member member : world.members()) {
      member.spareCopies(Integer.MAX_VALUE);
      scheduler.after(duration(), () -> operators.mend(member));
    }
    scheduler.after(15 * Scheduler.SECOND, operators::addAll);
    scheduler.after(15 * Scheduler.SECOND, operators::forceIfNobodyServes);
    scheduler.after(25 * Scheduler.SECOND, operators::returnToFirstSite);
    scheduler.after(20 * Scheduler.SECOND, operators::resume);
    // A pause command may still arrive late.
    scheduler.after(5 * Scheduler.SECOND, operators::resume);
  }
}
