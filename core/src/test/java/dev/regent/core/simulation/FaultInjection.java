package dev.regent.core.simulation;

import dev.regent.core.decision.state.Rules;
import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.simulation.member.Member;
import dev.regent.core.simulation.member.Node;
import dev.regent.core.simulation.member.ShellClause;
import dev.regent.core.simulation.model.DataDirectory;
import dev.regent.core.simulation.model.Level;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.scenario.ScenarioCluster;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The faults that can be injected into a cluster and its members. */
final class FaultInjection implements ScenarioCluster {
  private final World world;
  private final Scheduler scheduler;
  private final Triggers triggers;
  private final Operators operators;
  private boolean over;

  FaultInjection(World world, Triggers triggers, Operators operators) {
    this.world = world;
    this.scheduler = world.scheduler();
    this.triggers = triggers;
    this.operators = operators;
  }

  @Override
  public Scheduler scheduler() {
    return scheduler;
  }

  @Override
  public Links links() {
    return world.links();
  }

  @Override
  public List<Member> members() {
    return world.members();
  }

  @Override
  public Optional<ClusterState> inForce() {
    return world.history().inForce();
  }

  @Override
  public void after(long delay, Runnable action) {
    scheduler.after(
        delay,
        () -> {
          if (!over) {
            action.run();
          }
        });
  }

  /** Ends every scenario that is under way. */
  void end() {
    over = true;
    triggers.clear();
  }

  @Override
  public void once(Predicate<Decided> like, Runnable then) {
    triggers.once(like, then);
  }

  @Override
  public void oncePromoted(Consumer<Member> then) {
    triggers.oncePromoted(then);
  }

  @Override
  public void stray(MemberId from, Member to, Request request) {
    world.post().stray(from, to, request);
  }

  @Override
  public void down(Member victim) {
    world.trace(victim.me(), () -> "FAULT its container ends");
    world.crash(victim);
  }

  @Override
  public void downNode(Member victim) {
    world.trace(victim.me(), () -> "FAULT its node ends");
    world.killNode(victim);
  }

  @Override
  public void boot(Member member) {
    if (member.isWanted()) {
      world.bootIfDown(member);
    }
  }

  @Override
  public void powerOff(Member victim) {
    boolean isCurrent = isCurrentPrimary(victim);
    // Stop it first, because a pending write of its record may still change the cluster state.
    down(victim);
    boolean tailIsLost =
        victim.server().hasDirectory()
            && (!victim.server().directory().confirmsFromMemory() || isCurrent || isRedundant());
    if (tailIsLost) {
      losePower(victim);
    }
  }

  /**
   * Discards WAL that was written but not flushed. If that WAL may have been confirmed, the copy
   * gets a new id, so it leaves the in-sync set as after a lost disk (S4).
   */
  private void losePower(Member victim) {
    DataDirectory directory = victim.server().directory();
    directory.losePower();
    if (directory.confirmsFromMemory()
        && world.keeps(ShellClause.S4_WHAT_LOSES_ITS_TAIL_IS_ANOTHER_COPY)) {
      directory.becomes(anotherCopy(victim));
    }
  }

  void freezeNode(Member victim, long until) {
    Node node = victim.node();
    if (node != null) {
      node.life().freeze(until);
    }
  }

  @Override
  public void freeze(Member victim, long duration) {
    long thaws = scheduler.now() + duration;
    Node node = victim.node(); // The node resumes when its container does.
    long until = node == null ? thaws : Math.max(thaws, node.life().frozenUntil());
    world.trace(victim.me(), () -> "FAULT its container freezes");
    freezeNode(victim, until);
    victim.server().life().freeze(until);
    victim.container().freeze(until);
  }

  @Override
  public void stallDisk(Member victim, long duration) {
    world.trace(victim.me(), () -> "FAULT its disk takes no WAL");
    victim.server().stall(scheduler.now() + duration);
  }

  @Override
  public void fillDisk(Member victim, long duration) {
    world.trace(victim.me(), () -> "FAULT its disk is full");
    victim.fillDisk(scheduler.now() + duration);
    Node node = victim.node();
    if (node != null && victim.isUp()) {
      node.lookAtDisk();
    }
  }

  @Override
  public void reload(Member member, Level level, int acks, boolean strict) {
    if (!member.rules().isArbiter()) {
      world.trace(
          member.me(),
          () -> "reads: %s, any %d%s".formatted(level, acks, strict ? ", strict" : ""));
      member.server().level(level);
      if (member.isUp()) {
        Objects.requireNonNull(member.node()).database().begin();
      }
      operators.changeCommits(
          member, new Rules.Commits(acks, !level.waits(), 1_000_000, strict && level.waits()));
    }
  }

  @Override
  public void restart(Member standby) {
    world.trace(standby.me(), () -> "its PostgreSQL is to be restarted");
    operators.restart(standby);
  }

  @Override
  public void force(Member standby) {
    world.trace(standby.me(), () -> "FAULT it is to be promoted by force");
    operators.force(standby);
  }

  @Override
  public void switchOver(Member to) {
    world.trace(to.me(), () -> "it is to take over");
    operators.switchOver(to.me());
  }

  @Override
  public void upgrade() {
    operators.upgrade(20 * Scheduler.SECOND);
  }

  @Override
  public void stop(Member victim) {
    world.trace(victim.me(), () -> "FAULT it is asked to stop");
    operators.stop(victim);
  }

  /** The current primary has every commit that it acknowledged on its own disk. */
  private boolean isCurrentPrimary(Member member) {
    Epoch reported =
        member.server().hasDirectory() ? member.server().directory().reported() : Epoch.NONE;
    return inForce()
        .filter(clusterState -> clusterState.primary().equals(member.me()))
        .filter(clusterState -> !clusterState.history().isEmpty())
        .filter(clusterState -> clusterState.history().getLast().primary().equals(member.me()))
        .filter(clusterState -> clusterState.history().getLast().epoch().equals(reported))
        .isPresent();
  }

  /** Destroys the disk if Regent claims to survive that now, and returns whether it did. */
  boolean loseDisk(Member victim) {
    boolean may = isRedundant() && victim.server().hasDirectory();
    if (may) {
      world.crash(victim);
      if (isRedundant()) { // A pending write of its record may have changed the cluster state.
        victim.server().replaceDirectory(null);
        victim.server().dropFormer();
      }
    }
    return may;
  }

  @Override
  public boolean damage(Member victim) {
    boolean may = isRedundant() && victim.server().hasDirectory();
    if (may) {
      down(victim);
      if (isRedundant()) { // A pending write of its record may have changed the cluster state.
        world.trace(victim.me(), () -> "FAULT its data is damaged");
        victim.server().directory().damage();
      }
    }
    return may;
  }

  @Override
  public void damageFile(Member victim, int file) {
    victim
        .files()
        .ifPresent(
            files -> {
              world.trace(victim.me(), () -> "FAULT its file %d is damaged".formatted(file));
              files.damage(file);
              world.repairs().damaged(files, file, scheduler().now(), members());
            });
  }

  @Override
  public void reinitialize(Member standby) {
    operators.reinitialize(standby);
  }

  @Override
  public void recycleWal(Member member) {
    if (!member.server().hasDirectory()) {
      return;
    }
    // Replication slots keep the WAL for the members that stream or may be in sync.
    long needed =
        world.members().stream()
            .map(Member::server)
            .filter(Server::hasDirectory)
            .filter(it -> it == member.server() || it.isReceiving() || isListed(it, member))
            .mapToLong(it -> it.directory().flushed().index())
            .min()
            .orElseThrow();
    world.trace(member.me(), () -> "FAULT its WAL is recycled up to " + needed);
    member.server().directory().recycleBefore(needed);
  }

  private boolean isListed(Server standby, Member by) {
    Copy copy = standby.directory().copy();
    return by.server().list().contains(copy)
        || recorded(world.members().stream()).anyMatch(it -> it.inSync().contains(copy));
  }

  /** A restored directory is another copy (S4). */
  @Override
  public DataDirectory backUp(Member member) {
    return member.server().directory().savedAs(anotherCopy(member));
  }

  @Override
  public boolean restore(Member victim, DataDirectory backup) {
    // A database cannot be backed up before its first promotion, because it admits no client.
    boolean may = backup.hasServed() && isRedundant() && victim.server().hasDirectory();
    if (may) {
      down(victim);
      if (isRedundant()) { // A pending write of its record may have changed the cluster state.
        world.trace(victim.me(), () -> "FAULT its data is as it was at " + backup.flushed());
        victim.server().replaceDirectory(backup);
      }
    }
    return may;
  }

  @Override
  public void revert(Snapshot snapshot, boolean data, boolean record) {
    Member victim = snapshot.of();
    down(victim);
    world.trace(
        victim.me(),
        () ->
            "FAULT back in time: %s %s"
                .formatted(
                    data ? snapshot.data().map(DataDirectory::flushed) : "",
                    record ? snapshot.record() : ""));
    if (data) {
      snapshot.data().ifPresent(it -> victim.server().replaceDirectory(it.snapshot()));
    }
    if (record) {
      victim.record(snapshot.record());
      world.laws().diskLost(victim.me());
    }
    if (record && world.laws().isBeyondGuarantees()) {
      world.history().reverted(world.members());
    }
  }

  @Override
  public void leaveGuarantees() {
    world.laws().leaveGuarantees();
  }

  private Copy anotherCopy(Member member) {
    return new Copy(member.me(), "%016x".formatted(scheduler.random().nextLong()));
  }

  /**
   * Destroys the witness record if Regent claims to survive that now, and returns whether it did.
   */
  @Override
  public boolean loseRecord(Member victim) {
    boolean allHaveOne = world.members().stream().allMatch(each -> each.record().isPresent());
    boolean may = allHaveOne && !countsAlone(victim);
    if (may) {
      down(victim);
      victim.record(Optional.empty());
      world.laws().diskLost(victim.me());
      world.history().forgotten(victim.me());
    }
    return may;
  }

  /** A sole voter may have the only record of the cluster state in force. */
  private boolean countsAlone(Member member) {
    return Stream.concat(
            inForce().stream(),
            Stream.concat(recorded(Stream.of(member)), newestOfOthers(member).stream()))
        .anyMatch(
            clusterState ->
                clusterState.voters().members().equals(List.of(member.me()))
                    || (clusterState.voters().members().size() == 2
                        && clusterState.primary().equals(member.me())));
  }

  private Optional<ClusterState> newestOfOthers(Member member) {
    return recorded(world.members().stream().filter(each -> each != member))
        .max(ClusterState::compareTo);
  }

  private static Stream<ClusterState> recorded(Stream<Member> members) {
    return members.flatMap(each -> each.record().flatMap(it -> it.clusterState()).stream());
  }

  /** Only a redundant cluster is claimed to survive the loss of a disk. */
  private boolean isRedundant() {
    List<MemberId> data = world.setting().data();
    return data.stream().allMatch(each -> world.server(each).hasDirectory())
        && world.history().isSettled()
        && inForce()
            .filter(clusterState -> !clusterState.inSync().isEmpty())
            .filter(
                clusterState ->
                    clusterState.inSync().copies().stream().allMatch(this::isOnDisk)
                        && clusterState.primaryCopy().stream().allMatch(this::isOnDisk)
                        && world.setting().isRedundant(clusterState))
            .isPresent();
  }

  private boolean isOnDisk(Copy copy) {
    MemberId member = copy.member();
    return world.server(member).hasDirectory()
        && !world.server(member).directory().isDamaged()
        && world.server(member).directory().copy().equals(copy);
  }
}
