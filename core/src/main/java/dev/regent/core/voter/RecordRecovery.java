package dev.regent.core.voter;

import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Voters;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Rebuilds a missing witness record from the answers of the other witnesses (S2). This is a pure
 * function. S2 in docs/design/witness-record.md explains why it is safe.
 *
 * <p>A witness that is not a voter in the newest cluster state needs answers from a majority of the
 * voters. A voter needs answers from all other members. A witness that may have been the only voter
 * never recovers automatically, because it may have stored a promise or a cluster state that no
 * other member knows.
 */
public final class RecordRecovery {
  private RecordRecovery() {}

  /**
   * Rebuilds the record, or returns empty until enough members have answered.
   *
   * @param others all other members that this node knows
   * @param answers their answers so far
   * @return a record with the highest promise and the newest cluster state among the answers, or a
   *     blank record if the whole cluster is new
   */
  public static Optional<WitnessRecord> recover(
      ClusterHash cluster,
      MemberId me,
      boolean holdsData,
      Set<MemberId> others,
      Map<MemberId, Answer.Known> answers) {
    boolean newCluster =
        !holdsData
            && answers.keySet().containsAll(others)
            && answers.values().stream().allMatch(RecordRecovery::isNew);
    if (newCluster) {
      return Optional.of(WitnessRecord.empty(cluster, me));
    }
    Optional<ClusterState> newest =
        answers.values().stream()
            .flatMap(known -> known.clusterState().stream())
            .max(ClusterState::compareTo);
    return isEnough(me, newest, others, answers)
        ? Optional.of(newestOf(cluster, me, newest, answers.values()))
        : Optional.empty();
  }

  private static boolean isNew(Answer.Known known) {
    return !known.holdsData()
        && known.clusterState().isEmpty()
        && known.promise().equals(Epoch.NONE);
  }

  private static boolean isEnough(
      MemberId me,
      Optional<ClusterState> newest,
      Set<MemberId> others,
      Map<MemberId, Answer.Known> answers) {
    Set<MemberId> recorded =
        answers.entrySet().stream()
            .filter(each -> each.getValue().recorded())
            .map(Map.Entry::getKey)
            .collect(Collectors.toUnmodifiableSet());
    if (newest.isEmpty()) {
      return recorded.containsAll(others);
    }
    Voters voters = newest.get().voters();
    if (!voters.contains(me)) {
      return voters.hasMajority(recorded);
    }
    // Every other member must have answered, and must have its own record. The exception is a
    // non-voter that answers without a record: it cannot have voted or been a candidate.
    // The configuration may be outdated, so the cluster state's members must answer too.
    return !mayHaveBeenSoleVoter(me, newest.get())
        && Stream.concat(others.stream(), membersOf(newest.get()))
            .filter(member -> !member.equals(me))
            .filter(member -> voters.contains(member) || !answers.containsKey(member))
            .allMatch(recorded::contains);
  }

  private static Stream<MemberId> membersOf(ClusterState state) {
    return Stream.concat(
        state.voters().members().stream(),
        state.memberList().stream().flatMap(it -> it.names().stream()));
  }

  /**
   * Whether this member may have been the only voter. That is also possible if it is the primary
   * and one of two voters: the primary may have made itself the only voter in a later revision that
   * no other member has received.
   */
  private static boolean mayHaveBeenSoleVoter(MemberId me, ClusterState newest) {
    List<MemberId> list = newest.voters().members();
    return list.equals(List.of(me)) || (list.size() == 2 && newest.primary().equals(me));
  }

  private static WitnessRecord newestOf(
      ClusterHash cluster,
      MemberId me,
      Optional<ClusterState> newest,
      Collection<Answer.Known> others) {
    Epoch promise = others.stream().map(Answer.Known::promise).reduce(Epoch.NONE, Epoch::max);
    Optional<Resignation> resignation =
        others.stream().flatMap(known -> known.resignation().stream()).reduce(Resignation::newer);
    long lease = others.stream().mapToLong(Answer.Known::leaseNanos).max().orElse(0);
    long ring = others.stream().mapToLong(Answer.Known::promisedRing).max().orElse(0);
    // S1: the cluster state of an epoch proves which member was elected.
    Optional<MemberId> votedFor =
        newest.filter(m -> m.epoch().equals(promise)).map(ClusterState::primary);
    return new WitnessRecord(
        cluster,
        me,
        promise,
        votedFor,
        promise,
        lease,
        newest,
        resignation,
        promise,
        ring,
        Optional.empty());
  }
}
