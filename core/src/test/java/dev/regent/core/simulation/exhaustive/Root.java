package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.exhaustive.Cluster.World;
import dev.regent.core.simulation.exhaustive.Host.Firewall;
import dev.regent.core.simulation.exhaustive.Move.Kind;
import dev.regent.core.voter.StillWitness;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** The state from which a search starts. */
public enum Root {
  /** No member has data. */
  FOUNDING,
  /** The first standby streams, and its primary is about to add it to the in-sync set. */
  TAKING_IN,
  /** All standbys are in sync, and nothing is under way. */
  REDUNDANT,
  /**
   * The primary has been unreachable for a lease, and its standby has enough votes to replace it.
   */
  ELECTED,
  /** The primary's machine is gone, and its standby has just been promoted. */
  PROMOTED,
  /**
   * The standby was elected while the old primary was paused for one lease. The old primary now
   * asks to be re-elected in a higher epoch.
   */
  OVERTAKEN,
  /** The primary's PostgreSQL crashed with an unconfirmed write, and is promoted once more. */
  ELECTED_AGAIN,
  /** The primary was asked to stop. */
  HANDING_OVER,
  /** The primary was asked for a switchover. */
  SWITCHING_OVER;

  private static final int TIMEOUT = 500;

  /** The primary, the first standby, and the members that vote for it. */
  private static final int A = 0;

  private static final int B = 1;

  Cluster in(Scenario scenario) {
    Cluster there =
        switch (this) {
          case FOUNDING -> begun(scenario);
          case TAKING_IN -> until(scenario, begun(scenario), Root::isTakingIn);
          case REDUNDANT -> redundant(scenario);
          case ELECTED -> elected(scenario, redundant(scenario));
          case PROMOTED -> {
            Cluster alone = play(scenario, redundant(scenario), new Move(Kind.CRASHED, A, 0));
            yield until(scenario, elected(scenario, alone), it -> isPrimary(it, B));
          }
          case OVERTAKEN -> {
            Move refused = new Move(Kind.HEARTBEAT, A, 2);
            Cluster woken = play(scenario, elected(scenario, redundant(scenario)), refused);
            yield until(
                scenario,
                woken,
                Root::isRecordingItsPromotion,
                move -> move.who() == B && (move.kind() == Kind.DONE || move.other() != A));
          }
          case ELECTED_AGAIN -> {
            Cluster written =
                play(
                    scenario,
                    redundant(scenario),
                    new Move(Kind.CUT, A, B),
                    new Move(Kind.WRITTEN, A, 0),
                    new Move(Kind.EXITED, A, 0));
            Cluster again = until(scenario, written, it -> isPrimary(it, A));
            yield play(scenario, again, new Move(Kind.HEALED, 0, 0));
          }
          case HANDING_OVER -> play(scenario, redundant(scenario), new Move(Kind.STOP_ASKED, A, 0));
          case SWITCHING_OVER ->
              play(scenario, redundant(scenario), new Move(Kind.SWITCH_ASKED, A, 0));
        };
    return with(there, scenario.allowance());
  }

  private static Cluster redundant(Scenario scenario) {
    return until(scenario, begun(scenario), it -> isRedundant(scenario, it));
  }

  /** One more member votes, since the standby's own vote is no majority. */
  private static Cluster elected(Scenario scenario, Cluster from) {
    int voter = scenario.data().size() > 2 ? A : 2;
    Move vote = new Move(Kind.ANSWERED, B, voter);
    return play(scenario, from, new Move(Kind.WAITED, 0, 0), vote, vote);
  }

  private static Cluster with(Cluster cluster, Allowance allowance) {
    return new Cluster(cluster.hosts(), cluster.world().allowance(allowance));
  }

  private static Cluster begun(Scenario scenario) {
    List<Host> hosts = new ArrayList<>();
    scenario
        .members()
        .forEach(
            me ->
                hosts.add(
                    new Host(
                        StillWitness.fresh(me),
                        Optional.empty(),
                        Optional.empty(),
                        Optional.empty(),
                        Firewall.CLOSED)));
    World world = new World(1, Optional.empty(), List.of(), Cluster.Ledger.EMPTY, Allowance.NONE);
    Succession play = new Succession(scenario, new Cluster(hosts, world), Search.SILENT);
    for (int each = 0; each < hosts.size(); each++) {
      play.machines().boot(each);
    }
    return play.settled(hosts);
  }

  private static boolean isTakingIn(Cluster cluster) {
    return cluster.hosts().stream()
        .map(Root::primary)
        .flatMap(Optional::stream)
        .anyMatch(
            primary ->
                primary.committed().inSync().isEmpty()
                    && !primary.replication().syncStandbys().isEmpty());
  }

  private static boolean isRedundant(Scenario scenario, Cluster cluster) {
    return cluster.hosts().stream()
        .map(Root::primary)
        .flatMap(Optional::stream)
        .anyMatch(
            primary ->
                primary.update().isEmpty()
                    && primary.replication().pending().isEmpty()
                    && primary.replication().syncStandbys().equals(primary.committed().inSync())
                    && primary.committed().inSync().copies().size() == scenario.data().size() - 1);
  }

  private static boolean isRecordingItsPromotion(Cluster cluster) {
    return cluster.hosts().get(B).up().state().phase() instanceof Phase.Promoting promoting
        && promoting.promotion().isPresent();
  }

  private static boolean isPrimary(Cluster cluster, int who) {
    return primary(cluster.hosts().get(who)).isPresent();
  }

  private static Optional<Phase.Primary> primary(Host host) {
    return host.node()
        .map(node -> node.state().phase())
        .filter(Phase.Primary.class::isInstance)
        .map(Phase.Primary.class::cast);
  }

  private static Cluster play(Scenario scenario, Cluster from, Move... moves) {
    Cluster at = from;
    for (Move move : moves) {
      at = with(move.from(scenario, with(at, Allowance.ONE_EACH), Search.SILENT), Allowance.NONE);
    }
    return at;
  }

  /**
   * Runs without faults until the condition holds. All possible work is done before time passes.
   */
  private static Cluster until(Scenario scenario, Cluster from, Predicate<Cluster> there) {
    return until(scenario, from, there, move -> true);
  }

  /** Runs only the given steps until the condition holds. */
  private static Cluster until(
      Scenario scenario, Cluster from, Predicate<Cluster> there, Predicate<Move> which) {
    Cluster at = from;
    for (int step = 0; step < TIMEOUT; step++) {
      if (there.test(at)) {
        return at;
      }
      at = next(scenario, at, which);
    }
    throw new IllegalStateException("never there: " + at);
  }

  private static Cluster next(Scenario scenario, Cluster at, Predicate<Move> which) {
    for (Move move : Move.of(scenario, at)) {
      if (move.isWork() && which.test(move)) {
        Cluster next = move.from(scenario, at, Search.SILENT);
        if (!next.equals(at)) {
          return next;
        }
      }
    }
    return play(scenario, at, new Move(Kind.WAITED, 0, 0));
  }
}
