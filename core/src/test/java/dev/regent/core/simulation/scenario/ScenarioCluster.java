package dev.regent.core.simulation.scenario;

import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.model.Level;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/** The cluster as a scenario sees it, and the faults that it can cause. */
public interface ScenarioCluster {

  /** A decision, before any of its effects is executed. */
  record Decided(Member by, List<Effect> effects, Phase next) {
    /** Whether the decision has an effect of this type. */
    public boolean orders(Class<? extends Effect> kind) {
      return effects.stream().anyMatch(kind::isInstance);
    }

    /** Whether the decision sends a request of this type to other members. */
    public boolean asksOthers(Class<? extends Request> what) {
      return effects.stream()
          .anyMatch(
              effect ->
                  effect instanceof Effect.Ask ask
                      && what.isInstance(ask.request())
                      && !ask.to().contains(by.me()));
    }
  }

  Scheduler scheduler();

  Links links();

  List<Member> members();

  /** Returns the cluster state that a majority has stored. */
  Optional<ClusterState> inForce();

  /** The whole container is frozen for a while. */
  void freeze(Member victim, long duration);

  /** PostgreSQL's disk accepts no writes for a while, or until its process exits. */
  void stallDisk(Member victim, long duration);

  /** The member's disk is full for a while. PostgreSQL keeps running with its existing files. */
  void fillDisk(Member victim, long duration);

  /** Kills the whole container, which stays down. */
  void down(Member victim);

  /** Cuts the machine's power, which discards unflushed WAL. */
  void powerOff(Member victim);

  /** Kills only the node. */
  void downNode(Member victim);

  void boot(Member member);

  /** Stops the member like {@code docker stop}. */
  void stop(Member victim);

  /** Changes the member's commit settings, and reloads them if it is running. */
  void reload(Member member, Level level, int acks, boolean strict);

  /** Restarts the standby's PostgreSQL, as an operator would. */
  void restart(Member standby);

  /** Runs {@code regent reinit} for the standby. */
  void reinitialize(Member standby);

  /** Forces the standby's promotion while all other members are off. */
  void force(Member standby);

  /** Requests a switchover to this member. */
  void switchOver(Member to);

  /** Requests an upgrade to another major version. */
  void upgrade();

  /** Kills the container and deletes its witness record, if Regent claims to survive that now. */
  boolean loseRecord(Member victim);

  /** Returns a snapshot of the member's data. */
  DataDirectory backUp(Member member);

  /** Kills the container and restores its data, if Regent claims to survive that now. */
  boolean restore(Member victim, DataDirectory backup);

  /** Kills the container and damages its data, if Regent claims to survive that now. */
  boolean damage(Member victim);

  /** Damages a file of a member, whose server keeps running. */
  void damageFile(Member victim, int file);

  /** Removes the WAL that the member needs neither for itself nor for an in-sync standby. */
  void recycleWal(Member member);

  /** Both disks of a member at one moment. */
  record Snapshot(
      Member of, Optional<DataDirectory> data, Optional<SimulatedWitness.OnDisk> record) {
    static Snapshot take(Member member) {
      Server server = member.server();
      return new Snapshot(
          member,
          server.hasDirectory() ? Optional.of(server.directory().snapshot()) : Optional.empty(),
          member.record());
    }
  }

  /** The member goes down, and its data directory, its witness record or both go back in time. */
  void revert(Snapshot snapshot, boolean data, boolean record);

  /** From now on only S16 must hold. */
  void leaveGuarantees();

  /** Sends a request of another cluster. */
  void stray(MemberId from, Member to, Request request);

  /** Runs the action once, at the next matching decision. */
  void once(Predicate<Decided> like, Runnable then);

  /** Runs the action once, when the next server is promoted. */
  void oncePromoted(java.util.function.Consumer<Member> then);

  /** Kills the container, and restarts it after the duration. */
  default void down(Member victim, long duration) {
    down(victim);
    after(duration, () -> boot(victim));
  }

  /** Kills only the node, and restarts it after the duration. */
  default void downNode(Member victim, long duration) {
    downNode(victim);
    after(duration, () -> boot(victim));
  }

  /** Runs the action after the delay, unless the faults have ended by then. */
  void after(long delay, Runnable action);

  /** Returns a random duration between these numbers of milliseconds. */
  default long millis(long least, long most) {
    return scheduler().between(least * Scheduler.MILLI, most * Scheduler.MILLI);
  }

  default void cut(Member from, Member to, long duration) {
    links().cut(from.me(), to.me(), scheduler().now() + duration);
  }

  /** Cuts the link in both directions. */
  default void cutLink(Member a, Member b, long duration) {
    cut(a, b, duration);
    cut(b, a, duration);
  }

  default void healLink(Member a, Member b) {
    links().heal(a.me(), b.me());
    links().heal(b.me(), a.me());
  }

  /** Cuts the member's links to all other members. */
  default void isolate(Member member, long duration) {
    others(member).forEach(other -> cutLink(member, other, duration));
  }

  default void rejoin(Member member) {
    others(member).forEach(other -> healLink(member, other));
  }

  default List<Member> others(Member than) {
    return members().stream().filter(each -> each != than).toList();
  }

  /** Polls the condition for a limited time, and runs the action when it holds. */
  default void when(BooleanSupplier so, long within, Runnable then) {
    when(so, within, then, () -> {});
  }

  /** Polls the condition for a limited time, and runs the second action if it never holds. */
  default void when(BooleanSupplier so, long within, Runnable then, Runnable otherwise) {
    long look = 5 * Scheduler.MILLI;
    if (so.getAsBoolean()) {
      then.run();
    } else if (within > look) {
      after(look, () -> when(so, within - look, then, otherwise));
    } else {
      otherwise.run();
    }
  }
}
