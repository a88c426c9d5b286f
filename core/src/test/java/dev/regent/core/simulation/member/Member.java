package dev.regent.core.simulation.member;

import dev.regent.core.decision.state.Rules;
import dev.regent.core.decision.state.TimingBuilder;
import dev.regent.core.simulation.engine.Clock;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.model.Kernel;
import dev.regent.core.simulation.model.Server;
import dev.regent.core.simulation.model.TableFiles;
import dev.regent.core.voter.SimulatedWitness;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** A machine of the cluster: the state that survives a node's crash, and the current node. */
public final class Member {
  private Rules rules;
  private final Clock clock;
  private final Server server;

  /** The container never exits. While it is frozen, only the kernel's timers run. */
  private final Life container = new Life();

  private Optional<SimulatedWitness.OnDisk> record = Optional.empty();
  private @Nullable Node node;
  private boolean wanted = true;
  private long fullUntil;
  private int starts;
  private boolean adapts;
  private boolean manualFailover;

  /** The directories that were set aside because they have an intact file that the source lacks. */
  private final List<TableFiles> kept = new ArrayList<>();

  /** The directory of a rewind that is not complete. */
  private Optional<TableFiles> rewinding = Optional.empty();

  private int spareCopies = Integer.MAX_VALUE;

  /** The commit settings, if they were changed during the run. */
  private Optional<Rules.Commits> commits = Optional.empty();

  public Member(Rules rules, Clock clock, Server server) {
    this.rules = rules;
    this.clock = clock;
    this.server = server;
  }

  public MemberId me() {
    return rules.me();
  }

  public Rules rules() {
    return rules;
  }

  /** Sets the configuration that each start of the node reads. */
  public void configured(IntFunction<Rules> byStart) {
    rules = byStart.apply(++starts).with(commits);
  }

  /** Changes the commit settings. A running node reloads them shortly afterwards. */
  public void commits(Rules.Commits next) {
    commits = Optional.of(next);
  }

  /** Changes the lease like {@code regent reload}. The next start reads its own configuration. */
  public void reloadLease(Duration lease) {
    rules = rules.withTiming(TimingBuilder.from(rules.timing()).lease(lease).build());
  }

  /** Changes the setting {@code failover}, which a running node reloads at once. */
  public void manualFailover(boolean manual) {
    manualFailover = manual;
    if (node != null) {
      node.readFailoverMode();
    }
  }

  boolean hasManualFailover() {
    return manualFailover;
  }

  /** A member whose lease does not adapt sends the heartbeats of Regent 0.4.0. */
  public void adaptLease(boolean mayAdapt) {
    adapts = mayAdapt;
  }

  boolean adapts() {
    return adapts;
  }

  /** Whether {@code replication.strict} is set. */
  public boolean isStrict() {
    return commits.orElse(rules.commits()).strict();
  }

  public Clock clock() {
    return clock;
  }

  public Server server() {
    return server;
  }

  public Kernel kernel() {
    return server.kernel();
  }

  public Life container() {
    return container;
  }

  public Optional<SimulatedWitness.OnDisk> record() {
    return record;
  }

  public void record(Optional<SimulatedWitness.OnDisk> next) {
    record = next;
  }

  public @Nullable Node node() {
    return node;
  }

  public void node(@Nullable Node next) {
    node = next;
  }

  /** The member's disk is full until this time. */
  public void fillDisk(long until) {
    fullUntil = until;
  }

  boolean isFull(long now) {
    return now < fullUntil;
  }

  public List<TableFiles> kept() {
    return kept;
  }

  /** The files that a clone would replace. */
  public Optional<TableFiles> files() {
    return server.hasDirectory() ? Optional.of(server.directory().files()) : rewinding;
  }

  void rewinding(Optional<TableFiles> files) {
    rewinding = files;
  }

  /** Limits the disk space: a clone fails if more than this many copies are set aside. */
  public void spareCopies(int count) {
    spareCopies = count;
  }

  int spareCopies() {
    return spareCopies;
  }

  public boolean isUp() {
    return node != null && !node.life().isDead();
  }

  /** Whether its operator wants it to run. */
  public boolean isWanted() {
    return wanted;
  }

  public void wanted(boolean next) {
    wanted = next;
  }
}
