package dev.regent.core.simulation;

import static dev.regent.core.simulation.scenario.Scenario.CHANGEABLE;

import dev.regent.core.decision.MemberLists;
import dev.regent.core.decision.state.Rules;
import dev.regent.core.simulation.engine.Pace;
import dev.regent.core.simulation.model.Level;
import dev.regent.core.simulation.scenario.Scenario;
import dev.regent.core.simulation.scenario.ScenarioSettings;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The cluster of a run, and how often faults happen in it.
 *
 * @param seconds for how long faults happen after the cluster is created
 * @param pause the mean time between two faults, in milliseconds
 * @param loss the probability that a message is lost
 * @param doubled the probability that a message arrives twice
 * @param delay the typical latency of a message, in microseconds
 * @param drift the maximum difference between clock rates
 * @param scenario the scenario that selects the faults
 * @param failures the probability that a disk or database operation fails
 */
public record SimulationSettings(
    long seed,
    Scenario scenario,
    List<MemberId> data,
    List<MemberId> arbiters,
    int acks,
    Level level,
    boolean fenceWorks,
    Rules.Timing timing,
    int seconds,
    int pause,
    double loss,
    double doubled,
    int delay,
    double drift,
    double failures,
    Pace pace) {

  /** This is longer than a harmless disk stall, and longer than many serious ones. */
  private static final Duration UNRESPONSIVE = Duration.ofSeconds(4);

  private static final List<MemberId> NAMES =
      Stream.of("a", "b", "c", "d", "e").map(MemberId::new).toList();
  private static final List<Level> LEVELS = List.of(Level.values());
  private static final List<Scenario> DIRECTED =
      Stream.of(Scenario.values()).filter(each -> each != CHANGEABLE).toList();
  private static final List<MemberId> ARBITERS =
      Stream.concat(Stream.of("x", "y"), IntStream.rangeClosed(3, 23).mapToObj("x%d"::formatted))
          .map(MemberId::new)
          .toList();

  /**
   * Draws the settings from the seed with a separate random source. Two runs out of five play a
   * single scenario.
   */
  public static SimulationSettings of(long seed) {
    int place = (int) (seed % 5);
    return of(
        seed,
        place < 2 ? DIRECTED.get((int) (seed / 5 * 2 + place) % DIRECTED.size()) : CHANGEABLE);
  }

  /** Draws the settings from the seed, for the given scenario. */
  public static SimulationSettings of(long seed, Scenario scenario) {
    SplittableRandom dice = new SplittableRandom(~seed * 0x9E3779B97F4A7C15L);
    return scenario
        .settings()
        .map(settings -> directed(seed, scenario, settings, dice))
        .orElseGet(() -> changeable(seed, dice));
  }

  /** Returns settings with no faults other than the scenario's. */
  private static SimulationSettings directed(
      long seed, Scenario scenario, ScenarioSettings settings, SplittableRandom dice) {
    return new SimulationSettings(
        seed,
        scenario,
        NAMES.subList(0, settings.data()),
        ARBITERS.subList(0, settings.arbiters()),
        settings.acks(),
        settings.levels().get(dice.nextInt(settings.levels().size())),
        settings.fenceWorks(),
        timing(dice, settings.leaseMillis(), settings.witnessGone()),
        dice.nextInt(8, 26),
        0,
        0,
        0,
        dice.nextInt(100, 1000),
        dice.nextInt(2) > 0 ? 0 : dice.nextDouble(0.009),
        0,
        settings.pace());
  }

  /** The limit is short, so that a slow standby sometimes exceeds it. */
  private static final Duration DROP_SLOW_AFTER = Duration.ofSeconds(4);

  /** The hold is short, so that it often expires before a fault ends. */
  private static final Duration HOLD = Duration.ofSeconds(3);

  private static Rules.Timing timing(
      SplittableRandom dice, int shortestLease, Duration witnessGone) {
    return new Rules.Timing(
        Duration.ofMillis(dice.nextInt(shortestLease, shortestLease + 600)),
        Duration.ofMillis(dice.nextInt(500, 1500)),
        DROP_SLOW_AFTER,
        Duration.ofMillis(300),
        Duration.ofSeconds(10),
        Duration.ofSeconds(dice.nextInt(3, 10)),
        Duration.ofSeconds(dice.nextInt(3, 10)),
        witnessGone,
        UNRESPONSIVE,
        HOLD);
  }

  /** In half of the clusters a silent witness soon loses its vote. */
  private static Duration witnessGone(long seed) {
    return seed / 5 % 2 == 0
        ? ScenarioSettings.NEVER
        : Duration.ofMillis(1500 + seed / 10 % 7 * 500);
  }

  private static SimulationSettings changeable(long seed, SplittableRandom dice) {
    int members = dice.nextInt(3, 6);
    boolean arbiter = members == 3 ? dice.nextInt(3) > 0 : dice.nextBoolean();
    int data = arbiter ? members - 1 : members;
    return new SimulationSettings(
        seed,
        CHANGEABLE,
        NAMES.subList(0, data),
        ARBITERS.subList(0, arbiter ? 1 : 0),
        dice.nextInt(1, Math.min(3, data)),
        LEVELS.get(dice.nextInt(4) > 0 ? dice.nextInt(2, 5) : dice.nextInt(5)),
        dice.nextInt(4) > 0,
        timing(dice, dice.nextInt(400, 900), witnessGone(seed)),
        dice.nextInt(4, 16),
        dice.nextInt(100, 2000),
        dice.nextInt(3) > 0 ? 0 : dice.nextDouble(0.2),
        dice.nextInt(3) > 0 ? 0 : dice.nextDouble(0.2),
        dice.nextInt(4) > 0 ? dice.nextInt(100, 1000) : dice.nextInt(1000, 40_000),
        dice.nextInt(2) > 0 ? 0 : dice.nextDouble(0.009),
        dice.nextInt(3) > 0 ? 0 : dice.nextDouble(0.1),
        new Pace(
            dice.nextInt(3) > 0 ? 1 : dice.nextInt(1, 200),
            dice.nextInt(4) > 0 ? 1 : dice.nextInt(1, 30),
            dice.nextInt(4) > 0 ? 200 : dice.nextInt(200, 3000),
            dice.nextInt(4) > 0 ? 150 : dice.nextInt(150, 2000)));
  }

  /** A cluster of that size without faults. */
  static SimulationSettings calm(long seed, int data, int arbiters, int acks) {
    return new SimulationSettings(
        seed,
        CHANGEABLE,
        NAMES.subList(0, data),
        ARBITERS.subList(0, arbiters),
        acks,
        Level.REMOTE_APPLY,
        true,
        new Rules.Timing(
            Duration.ofSeconds(1),
            Duration.ofSeconds(1),
            DROP_SLOW_AFTER,
            Duration.ofMillis(300),
            Duration.ofSeconds(10),
            Duration.ofSeconds(5),
            Duration.ofSeconds(5),
            Duration.ofSeconds(4),
            UNRESPONSIVE,
            HOLD),
        0,
        1000,
        0,
        0,
        300,
        0,
        0,
        Pace.QUICK);
  }

  SimulationSettings withTiming(Rules.Timing next) {
    return new SimulationSettings(
        seed,
        scenario,
        data,
        arbiters,
        acks,
        level,
        fenceWorks,
        next,
        seconds,
        pause,
        loss,
        doubled,
        delay,
        drift,
        failures,
        pace);
  }

  /**
   * Returns one member's configuration. Only the newcomer's own configuration lists the newcomer.
   *
   * @param start how often the node has started; the lease may differ between starts
   */
  public Rules rules(MemberId me, int start) {
    Optional<MemberId> later = newcomer().filter(it -> !it.equals(me));
    return new Rules(
            me,
            later.map(memberList()::without).orElse(memberList()),
            new Rules.Commits(acks, !level.waits(), 1_000_000, strict()),
            timing(me, start))
        .withPromotionLimit(promotions());
  }

  /** Half of the clusters record only a few promotions, so that old ones are often forgotten. */
  int promotions() {
    return scenario == CHANGEABLE && seed % 2 == 0 ? 1 + (int) (seed / 2 % 3) : 200;
  }

  /** A cluster with a subscription keeps fewer copies electable during a promotion. */
  boolean subscribes() {
    if (scenario.name().startsWith("SUBSCRIBER")) {
      return true;
    }
    return scenario.name().startsWith("BACKLOG") ? seed % 3 == 0 : seed % 9 != 2 && seed % 9 < 6;
  }

  boolean forgetsPromotions() {
    return promotions() < 200;
  }

  private Rules.Timing timing(MemberId me, int start) {
    SplittableRandom dice = new SplittableRandom(31 * seed + me.name().hashCode() + 1009L * start);
    return new Rules.Timing(
        leasesDiffer() ? timing.lease().multipliedBy(dice.nextInt(1, 4)) : timing.lease(),
        timing.dropAfter(),
        timing.dropSlowAfter(),
        timing.goneAfter(),
        timing.finalWalTimeout(),
        timing.handover(),
        timing.timeout(),
        timing.witnessGone(),
        timing.unresponsive(),
        timing.hold());
  }

  boolean leasesDiffer() {
    return scenario.settings().map(ScenarioSettings::leasesDiffer).orElse(seed % 3 == 1);
  }

  /** The member list at the end of a run, which has all members. */
  MemberList memberList() {
    MemberList members = MemberLists.of(data, arbiters, promotable());
    Optional<Member> remote = remote().flatMap(members::member);
    return remote.map(member -> members.with(member.in("remote"))).orElse(members);
  }

  /** The last data member is in another site in some of the clusters that are large enough. */
  Optional<MemberId> remote() {
    boolean sometimes =
        scenario == CHANGEABLE && seed % 4 == 3 && data.size() > 2 && members().size() > 3;
    return sometimes || scenario.hasRemoteMember() ? Optional.of(data.getLast()) : Optional.empty();
  }

  /** The member that is added only later, in every fourth cluster that is large enough. */
  Optional<MemberId> newcomer() {
    return scenario == CHANGEABLE && seed % 4 == 1 && data.size() > 2 && members().size() > 3
        ? Optional.of(data.getLast())
        : Optional.empty();
  }

  /** Whether operators restore the cluster repeatedly. Some of these clusters are upgraded too. */
  boolean restores() {
    return scenario == CHANGEABLE && (seed % 7 == 5 || seed % 21 == 3);
  }

  /** Whether operators upgrade PostgreSQL repeatedly. */
  boolean upgrades() {
    return scenario == CHANGEABLE && seed % 7 == 3;
  }

  /** Whether the in-sync set is complete, and every member is a voter, in the primary's site. */
  boolean isRedundant(ClusterState clusterState) {
    MemberList now =
        clusterState
            .memberList()
            .orElseGet(() -> newcomer().map(memberList()::without).orElse(memberList()));
    List<Member> local =
        now.members().stream()
            .filter(member -> member.site().equals(now.siteOf(clusterState.primary())))
            .toList();
    if (!Set.copyOf(clusterState.voters().members())
        .equals(Set.copyOf(new MemberList(local).names()))) {
      return false;
    }
    return local.stream()
        .filter(member -> member.promotable() && !member.name().equals(clusterState.primary()))
        .allMatch(member -> clusterState.inSync().copyOf(member.name()).isPresent());
  }

  /** Whether the cluster is redundant and every node is a member. */
  boolean isWhole(ClusterState clusterState) {
    boolean all =
        clusterState
            .memberList()
            .map(it -> Set.copyOf(it.members()).equals(Set.copyOf(memberList().members())))
            .orElse(newcomer().isEmpty());
    return all && isRedundant(clusterState);
  }

  /**
   * A third of the clusters prefer another member. Some clusters of four never promote one member.
   */
  private List<MemberId> promotable() {
    if (seed % 3 != 0 || scenario != CHANGEABLE) {
      return data;
    }
    List<MemberId> reversed = data.reversed();
    return data.size() > 3 && seed % 2 == 0 ? reversed.subList(1, data.size()) : reversed;
  }

  /** Strict mode is used only with enough standbys for the liveness checks to hold. */
  private boolean strict() {
    return seed % 11 == 0 && scenario == CHANGEABLE;
  }

  public List<MemberId> members() {
    return Stream.concat(data.stream(), arbiters.stream()).toList();
  }

  @Override
  public String toString() {
    return "seed %d, %s: %d data members, %d arbiters, any %d, %s%s, lease %d ms"
        .formatted(
            seed,
            scenario,
            data.size(),
            arbiters.size(),
            acks,
            level,
            fenceWorks ? "" : ", a fence that does not work",
            timing.lease().toMillis());
  }
}
