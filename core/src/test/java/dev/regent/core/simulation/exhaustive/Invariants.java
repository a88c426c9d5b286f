package dev.regent.core.simulation.exhaustive;

import dev.regent.core.decision.state.Phase;
import dev.regent.core.simulation.exhaustive.Cluster.Ledger;
import dev.regent.core.simulation.invariants.Violation;
import dev.regent.core.voter.SimulatedWitness.OnDisk;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Checks the simulator's invariants, under the same names, on the states of the small model. */
final class Invariants {
  private final Succession play;

  Invariants(Succession play) {
    this.play = play;
  }

  void afterStep() {
    int serving = -1;
    for (int each = 0; each < play.size(); each++) {
      Host host = play.host(each);
      boolean open = host.isPrimary() && play.isAccessOpen(each);
      if (open && play.scenario().fenceWorks()) {
        if (serving >= 0) {
          throw violated("OneServesAtATime", "%s and %s", play.member(serving), play.member(each));
        }
        serving = each;
        readsAreCurrent(each);
      }
      if (open) {
        show(each);
      }
      if (play.scenario().fenceWorks() && host.isPrimary() && host.firewall().readers()) {
        throw violated("ReadersSeeRecoveryOnly", "%s takes writes", play.member(each));
      }
      if (host.isPrimary()
          && host.node().isPresent()
          && host.up().state().phase() instanceof Phase.Primary primary) {
        listCoversRecord(each, primary);
        lonePrimaryServes(each, primary);
      }
    }
  }

  private void readsAreCurrent(int who) {
    Epoch under = play.world().ledger().under();
    Epoch epoch = play.host(who).running().epoch();
    if (under.isAfter(epoch)) {
      throw violated("ReadsAreCurrent", "%s of %s after epoch %s", play.member(who), epoch, under);
    }
  }

  private void show(int who) {
    String before = play.world().ledger().shown();
    String visible = play.host(who).data().wal().writes(0, play.host(who).running().released());
    String shown = before + lacking(before, visible);
    if (shown.length() > before.length()) {
      play.ledger(it -> it.shown(shown));
    }
  }

  /** Returns the elements of {@code writes} that {@code these} does not contain. */
  private static String lacking(String these, String writes) {
    return writes
        .chars()
        .filter(write -> these.indexOf(write) < 0)
        .mapToObj(Character::toString)
        .collect(Collectors.joining());
  }

  private void listCoversRecord(int who, Phase.Primary primary) {
    if (!primary.access().permitted()) {
      return;
    }
    InSyncSet list = play.host(who).data().list();
    for (ClusterState clusterState :
        new ClusterState[] {primary.committed(), primary.clusterState()}) {
      InSyncSet set = clusterState.inSync();
      long strangers = list.copies().stream().filter(copy -> !set.contains(copy)).count();
      if (!set.isEmpty() && list.acks() - strangers < set.acks()) {
        throw violated(
            "ListCoversRecord", "%s waits for %s under %s", play.member(who), list, clusterState);
      }
    }
  }

  private void lonePrimaryServes(int who, Phase.Primary primary) {
    boolean alone =
        primary.renewal().isEmpty()
            && primary.committed().inSync().isEmpty()
            && primary.clusterState().inSync().isEmpty();
    if (alone && play.scenario().fenceWorks() && !play.isAccessOpen(who)) {
      throw violated("LonePrimaryServes", "%s is alone and shut", play.member(who));
    }
  }

  void connected(int standby, int source) {
    Wal has = play.host(standby).data().wal();
    Wal streams = play.host(source).data().wal();
    if (!streams.beginsWith(has)) {
      throw violated(
          "NoFollowerWithAnotherPast",
          "%s at %s streams from %s at %s",
          play.member(standby),
          has,
          play.member(source),
          streams);
    }
  }

  void recorded(int who, OnDisk before) {
    OnDisk record = play.host(who).record();
    boolean older =
        before
            .clusterState()
            .filter(
                m -> record.clusterState().isEmpty() || m.isNewerThan(record.clusterState().get()))
            .isPresent();
    if (before.promise().isAfter(record.promise()) || older) {
      throw violated("PromisesNeverFall", "%s had %s, now %s", play.member(who), before, record);
    }
    for (int each = 0; each < play.size(); each++) {
      Optional<ClusterState> other = play.host(each).record().clusterState();
      Optional<ClusterState> mine = record.clusterState();
      if (other.isPresent()
          && mine.isPresent()
          && other.get().compareTo(mine.get()) == 0
          && !other.equals(mine)) {
        throw violated("OnePrimaryPerEpoch", "two of one revision: %s and %s", other, mine);
      }
    }
  }

  void promoted(int who, Epoch epoch) {
    Ledger ledger = play.world().ledger();
    MemberId before = ledger.promoted().get(epoch);
    if (before != null) {
      throw violated(
          "OnePrimaryPerEpoch", "%s is promoted in %s after %s", play.member(who), epoch, before);
    }
    play.ledger(it -> it.promoted(epoch, play.member(who)));
    Wal wal = play.host(who).data().wal();
    if (play.scenario().waits()) {
      holds(who, epoch, ledger.acknowledged(), "was acknowledged");
      if (play.scenario().fenceWorks()) {
        holds(who, epoch, ledger.shown(), "was shown");
      }
    }
    plannedStopLosesNothing(who, epoch, wal);
  }

  private void holds(int who, Epoch epoch, String writes, String why) {
    Wal wal = play.host(who).data().wal();
    String lost = lacking(wal.records(), writes);
    if (!lost.isEmpty()) {
      throw violated(
          "AcknowledgedWritesStay",
          "%s, promoted in %s at %s, lacks %s, which %s",
          play.member(who),
          epoch,
          wal,
          lost,
          why);
    }
  }

  private void plannedStopLosesNothing(int who, Epoch epoch, Wal wal) {
    for (int each = 0; each < play.size(); each++) {
      Optional<Resignation> told = play.host(each).record().resignation();
      boolean binds =
          told.filter(r -> r.finalPosition().isPresent())
                  .filter(r -> r.epoch().next().equals(epoch))
                  .isPresent()
              && play.rules(who).initialVoters().hasMajority(knownTo(told));
      if (!binds) {
        continue;
      }
      Wal left = play.host(play.indexOf(told.get().primary())).data().wal();
      String lost = lacking(wal.records(), play.world().ledger().acknowledged());
      if (lost.chars().anyMatch(write -> left.records().indexOf(write) >= 0)) {
        throw violated(
            "PlannedStopLosesNothing",
            "%s, promoted in %s at %s, lacks some of %s, of before %s",
            play.member(who),
            epoch,
            wal,
            lost,
            told.get());
      }
    }
  }

  private List<MemberId> knownTo(Optional<Resignation> told) {
    return IntStream.range(0, play.hosts().size())
        .filter(each -> play.host(each).record().resignation().equals(told))
        .mapToObj(play::member)
        .toList();
  }

  private static Violation violated(String law, String what, Object... values) {
    return new Violation(law, what.formatted(values));
  }
}
