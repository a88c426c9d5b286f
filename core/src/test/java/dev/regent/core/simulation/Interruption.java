package dev.regent.core.simulation;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.protocol.messages.OperatorCommand;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Interrupts a sequence on one member just before its n-th important effect. The sequence continues
 * when that member's node has restarted.
 */
final class Interruption {
  private static final long DOWN = 700 * Scheduler.MILLI;

  /** A sequence, and what starts it once the cluster is redundant. */
  enum Sequence {
    /** Empty members start, create the cluster and clone the primary. */
    BOOTSTRAP((world, primary) -> {}),
    /** The cluster is created from an existing database and its standby. */
    ADOPTION((world, primary) -> {}),
    /** The primary dies for a while: election, promotion, and a rejoin. */
    ELECTION(
        (world, primary) -> {
          world.crash(primary);
          world.scheduler().after(3 * Scheduler.SECOND, () -> world.bootIfDown(primary));
        }),
    /** The primary is asked to stop: it hands over. */
    HANDOVER(
        (world, primary) -> {
          Node node = primary.node();
          if (node != null) {
            node.tell(new Event.StopRequested());
          }
          world.scheduler().after(8 * Scheduler.SECOND, () -> world.bootIfDown(primary));
        }),
    /** The primary hands over and becomes a standby. */
    SWITCHOVER(
        (world, primary) -> {
          Node node = primary.node();
          if (node != null) {
            node.tell(
                new Event.CommandReceived(
                    new OperatorCommand.SwitchOver(Optional.empty(), Optional.empty()), -1));
          }
        }),
    /** The primary upgrades PostgreSQL, and the standbys clone it. */
    UPGRADE((world, primary) -> new Operators(world).upgrade(20 * Scheduler.SECOND)),
    /** The primary switches to a restored database, and the operator undoes that later. */
    RESTORE(
        (world, primary) -> {
          Operators operators = new Operators(world);
          operators.restore();
          world.scheduler().after(4 * Scheduler.SECOND, operators::undoRestore);
        }),
    /** A standby is gone for a while: the set shrinks and grows again. */
    SHRINK_AND_GROW(
        (world, primary) -> {
          Member standby = another(world, primary);
          world.crash(standby);
          world.scheduler().after(2 * Scheduler.SECOND, () -> world.bootIfDown(standby));
        }),
    /** A witness is down for a long time, loses its vote, and gets it back. */
    DEPARTURE(
        (world, primary) -> {
          Member witness = world.member(world.setting().members().getLast());
          world.crash(witness == primary ? another(world, primary) : witness);
          world
              .scheduler()
              .after(8 * Scheduler.SECOND, () -> world.members().forEach(world::bootIfDown));
        }),
    /** A new member is added: it clones and becomes a voter. */
    ADDITION((world, primary) -> new Operators(world).addAll()),
    /** A standby is removed, and comes back. */
    REMOVAL(
        (world, primary) -> {
          Operators operators = new Operators(world);
          operators.remove(another(world, primary).me());
          world.scheduler().after(6 * Scheduler.SECOND, operators::addAll);
        }),
    /** A standby comes back without its data: it is being cloned again. */
    REJOIN(
        (world, primary) -> {
          Member standby = another(world, primary);
          world.crash(standby);
          standby.server().replaceDirectory(null);
          world.scheduler().after(Scheduler.SECOND, () -> world.bootIfDown(standby));
        });

    @SuppressWarnings("ImmutableEnumChecker") // The field is a pure function.
    private final Start start;

    Sequence(Start start) {
      this.start = start;
    }

    /** Whether it begins with the members' first start. */
    boolean isFounding() {
      return this == BOOTSTRAP || this == ADOPTION;
    }
  }

  private interface Start {
    void begin(World world, Member primary);
  }

  private final World world;
  private final Sequence sequence;
  private final Member victim;
  private final int step;
  private final Consumer<Member> cut;
  private boolean begun;
  private int orders;

  Interruption(World world, Sequence sequence, Member victim, int step, Consumer<Member> cut) {
    this.world = world;
    this.sequence = sequence;
    this.victim = victim;
    this.step = step;
    this.cut = cut;
    this.begun = sequence.isFounding();
    if (sequence == Sequence.ADOPTION) {
      world.setting().data().forEach(each -> world.server(each).mark("7412345678901234567"));
    }
  }

  void begin() {
    begun = true;
    Optional<Member> primary =
        world.history().inForce().map(clusterState -> world.member(clusterState.primary()));
    sequence.start.begin(world, primary.orElseThrow());
  }

  /** Whether the node exits just before it executes this effect. */
  boolean prevents(Node node, Effect effect) {
    if (!begun || node.member() != victim || !Faults.matters(effect)) {
      return false;
    }
    if (++orders != step) {
      return false;
    }
    world.trace(victim.me(), () -> "CUT before " + effect);
    cut.accept(victim);
    world.scheduler().after(DOWN, () -> world.bootIfDown(victim));
    return true;
  }

  /** Whether the sequence had an n-th effect to interrupt. */
  boolean hasHappened() {
    return orders >= step;
  }

  private static Member another(World world, Member than) {
    return world.setting().data().stream()
        .map(world::member)
        .filter(each -> each != than)
        .findFirst()
        .orElseThrow();
  }
}
