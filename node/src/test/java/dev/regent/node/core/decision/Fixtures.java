package dev.regent.node.core.decision;

import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Event.Directory;
import dev.regent.node.core.decision.state.Event.ReplicationSeen;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.node.core.values.ReplicationView;
import dev.regent.node.core.values.ReplicationView.Standby;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Voters;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The members, copies and rules of the examples. */
public final class Fixtures {
  public static final MemberId MASTER = new MemberId("pg-master");
  public static final MemberId SLAVE = new MemberId("pg-slave");
  static final MemberId THIRD = new MemberId("pg-third");
  public static final MemberId ARBITER = new MemberId("arbiter");

  static final Copy MASTERS = new Copy(MASTER, "000000000000000a");
  static final Copy SLAVES = new Copy(SLAVE, "000000000000000b");
  static final Copy THIRDS = new Copy(THIRD, "000000000000000c");

  /** The new copy that pg-slave has after it was cloned again. */
  static final Copy SLAVES_CLONE = new Copy(SLAVE, "00000000000000bb");

  /** The copy that an operator restored in place of pg-master's data. */
  static final Copy MASTERS_RESTORED = new Copy(MASTER, "00000000000000aa");

  public static final InSyncSet NOBODY = InSyncSet.EMPTY;
  public static final InSyncSet ONLY_SLAVE = set(1, SLAVES);

  static final Voters EVERYBODY = Voters.of(List.of(MASTER, SLAVE, ARBITER));

  static final String SYSTEM = "7300000000000000001";
  static final Duration LEASE = Duration.ofSeconds(1);
  static final Duration TICK = Duration.ofMillis(20);
  static final Duration UNRESPONSIVE = Duration.ofSeconds(10);
  static final Duration HANDOVER = Duration.ofSeconds(20);

  private Fixtures() {}

  static Rules.Timing timing() {
    return new Rules.Timing(
        LEASE,
        Duration.ofSeconds(1),
        Duration.ofMillis(300),
        Duration.ofSeconds(60),
        HANDOVER,
        Duration.ofSeconds(10),
        Duration.ofSeconds(60),
        UNRESPONSIVE);
  }

  /** Returns the rules for two data members and an arbiter. */
  public static Rules pair(MemberId me) {
    return rules(me, List.of(MASTER, SLAVE), List.of(ARBITER), 1, false);
  }

  /** Returns the rules for two data members and an arbiter, with asynchronous commits. */
  public static Rules asynchronousPair(MemberId me) {
    return rules(me, List.of(MASTER, SLAVE), List.of(ARBITER), 1, true);
  }

  /** Returns the rules for three data members: pg-master, pg-slave and pg-third. */
  static Rules trio(MemberId me, int acks) {
    return rules(me, List.of(MASTER, SLAVE, THIRD), List.of(), acks, false);
  }

  /** Returns rules under which these members may be promoted, in this order. */
  static Rules withPromotable(Rules rules, MemberId... promotable) {
    return new Rules(
        rules.me(),
        MemberLists.of(rules.data(), rules.arbiters(), List.of(promotable)),
        rules.commits(),
        rules.timing());
  }

  /** Returns these rules with {@code replication.strict}. */
  static Rules strict(Rules rules) {
    Rules.Commits commits = rules.commits();
    return new Rules(
        rules.me(),
        rules.memberList(),
        new Rules.Commits(commits.acks(), commits.asynchronous(), commits.maximumLag(), true),
        rules.timing());
  }

  private static Rules rules(
      MemberId me, List<MemberId> data, List<MemberId> arbiters, int acks, boolean asynchronous) {
    return new Rules(
        me,
        MemberLists.of(data, arbiters, data),
        new Rules.Commits(acks, asynchronous, 1_000_000, false),
        timing());
  }

  /** Returns the event with which the local witness reports a heartbeat. */
  public static Event heartbeat(MemberId from, Epoch epoch) {
    return new Event.HeartbeatHeard(from, epoch, LEASE);
  }

  static Copy copyOf(MemberId member) {
    return List.of(MASTERS, SLAVES, THIRDS).stream()
        .filter(copy -> copy.member().equals(member))
        .findFirst()
        .orElseThrow();
  }

  public static Epoch epoch(long number) {
    return new Epoch(number);
  }

  static InSyncSet set(int acks, Copy... copies) {
    return new InSyncSet(List.of(copies), acks);
  }

  public static Lsn lsn(String text) {
    return Lsn.parse(text);
  }

  public static Position at(int timeline, String text) {
    return new Position(timeline, lsn(text));
  }

  /**
   * A cluster state with its history: pg-master founded the cluster on timeline 2; any other
   * primary was promoted at 0/5000000.
   */
  public static ClusterState clusterState(
      long epoch, long revision, MemberId primary, InSyncSet inSync) {
    List<PromotionRecord> history = new ArrayList<>(List.of(founding()));
    if (!primary.equals(MASTER)) {
      history.add(new PromotionRecord(epoch(epoch), primary, 3, lsn("0/5000000")));
    }
    return new ClusterState(
        epoch(epoch),
        revision,
        primary,
        Optional.of(copyOf(primary)),
        inSync,
        Optional.of(SYSTEM),
        history,
        false,
        EVERYBODY,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a cluster state for the members of {@link #trio}. */
  static ClusterState amongThree(long epoch, long revision, MemberId primary, InSyncSet inSync) {
    ClusterState other = clusterState(epoch, revision - 1, primary, inSync);
    return other.withVoters(Voters.of(List.of(MASTER, SLAVE, THIRD)));
  }

  static PromotionRecord founding() {
    return new PromotionRecord(epoch(1), MASTER, 2, lsn("0/2000000"));
  }

  static Directory directory(Copy copy) {
    return new Directory(
        Optional.of(copy), Optional.of(SYSTEM), Optional.empty(), Optional.empty());
  }

  static Standby streaming(Copy copy, String confirmed) {
    return new Standby(copy.applicationName(), "streaming", lsn(confirmed), lsn(confirmed));
  }

  /** Returns a primary's view of replication: the end of its WAL, and its streaming standbys. */
  public static ReplicationSeen primarySees(String end, Standby... standbys) {
    return new ReplicationSeen(
        new ReplicationView(
            false, 2, lsn(end), Arrays.stream(standbys).toList(), false, Lsn.ZERO, Lsn.ZERO));
  }

  /** Returns a streaming standby's view of replication, including the end of the primary's WAL. */
  static ReplicationSeen standbySees(Position position, Lsn sourceEnd, Lsn replayed) {
    return standbySees(position, true, sourceEnd, replayed);
  }

  /** Returns a standby's view of replication. */
  static ReplicationSeen standbySees(Position position, boolean receiving) {
    return standbySees(position, receiving, Lsn.ZERO, Lsn.ZERO);
  }

  private static ReplicationSeen standbySees(
      Position position, boolean receiving, Lsn sourceEnd, Lsn replayed) {
    return new ReplicationSeen(
        new ReplicationView(
            true, position.timeline(), position.lsn(), List.of(), receiving, sourceEnd, replayed));
  }
}
