package dev.regent.playground.cluster;

import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * The status of the cluster: each member's own state, and the newest cluster state that any of them
 * knows.
 *
 * @param primary the member that the cluster state names as primary
 * @param inSync the in-sync set in the cluster state
 * @param witnesses the voters
 * @param paused whether automatic failover is paused
 * @param members the members that answer, by name
 * @param firstProblems the code and the members of the first problem that each of them reports
 */
public record Status(
    long epoch,
    long revision,
    Optional<String> primary,
    Set<String> inSync,
    Set<String> witnesses,
    boolean paused,
    Map<String, MemberRow> members,
    Map<String, String> firstProblems) {

  /** The status when no member responds. */
  static final Status NOTHING =
      new Status(0, 0, Optional.empty(), Set.of(), Set.of(), false, Map.of(), Map.of());

  /** Queries these members concurrently. Those that do not answer are missing in the result. */
  public static Status ask(MemberClient<ClusterStatus> client, Stream<String> addresses) {
    List<CompletableFuture<Answer<ClusterStatus>>> answers = addresses.map(client::ask).toList();
    return answers.stream()
        .map(answer -> answer.join().ifReceived().map(Status::of).orElse(NOTHING))
        .reduce(NOTHING, Status::and);
  }

  /** Converts one member's response: its own state, and the cluster state that it knows. */
  static Status of(ClusterStatus told) {
    Optional<RecordedState> recorded = told.clusterState();
    return new Status(
        told.recordedEpoch(),
        recorded.map(RecordedState::revision).orElse(0L),
        recorded.map(RecordedState::primary),
        recorded.map(RecordedState::inSyncMembers).map(Set::copyOf).orElse(Set.of()),
        recorded.map(RecordedState::witnesses).map(Set::copyOf).orElse(Set.of()),
        told.isPaused(),
        told.member(told.answeredBy()).map(row -> Map.of(told.answeredBy(), row)).orElse(Map.of()),
        Map.of(
            told.answeredBy(),
            told.findings().stream()
                .findFirst()
                .map(it -> problem(it.code(), it.members()))
                .orElse("none")));
  }

  Status and(Status other) {
    Status newer = other.isNewerThan(this) ? other : this;
    Map<String, MemberRow> rows = new TreeMap<>(members);
    rows.putAll(other.members);
    Map<String, String> problems = new TreeMap<>(firstProblems);
    problems.putAll(other.firstProblems);
    return new Status(
        newer.epoch,
        newer.revision,
        newer.primary,
        newer.inSync,
        newer.witnesses,
        newer.paused,
        rows,
        problems);
  }

  private boolean isNewerThan(Status other) {
    return epoch > other.epoch || (epoch == other.epoch && revision > other.revision);
  }

  /** Whether every member that answers reports this problem of these members first. */
  public boolean allReportFirst(ProblemCode code, String... affected) {
    return Set.copyOf(firstProblems.values()).equals(Set.of(problem(code, List.of(affected))));
  }

  private static String problem(ProblemCode code, List<String> affected) {
    return code + " " + affected.stream().sorted().toList();
  }

  /** Whether clients can write on this member. */
  public boolean serves(String member) {
    return row(member).map(row -> row.isPrimary() && row.admitsClients()).orElse(false);
  }

  /** The number of members on which clients can write. */
  public long primariesServing() {
    return members.keySet().stream().filter(this::serves).count();
  }

  /** Whether clients can write on the member that the cluster state names as primary. */
  public boolean served() {
    return primary.filter(this::serves).isPresent();
  }

  /**
   * Whether clients can write on the primary, and the epoch is higher than in the earlier status
   * {@code then}.
   */
  public boolean servedAfter(Status then) {
    return epoch > then.epoch && served();
  }

  /** The member's state; empty if it does not answer. */
  public Optional<MemberRow> row(String member) {
    return Optional.ofNullable(members.get(member));
  }

  /** The primary's timeline, if it answers. */
  public int timeline() {
    return primary.flatMap(this::row).flatMap(MemberRow::timeline).orElse(0);
  }

  boolean redundant(List<Member> data) {
    return served()
        && data.stream()
            .map(Member::name)
            .filter(name -> !primary.equals(Optional.of(name)))
            .allMatch(this::canTakeOver);
  }

  /** Whether the member is a standby that could take over: it is in the in-sync set and ready. */
  public boolean canTakeOver(String member) {
    return inSync.contains(member)
        && row(member).filter(row -> row.isStandby() && row.ready() && row.inSync()).isPresent();
  }

  /** Whether the member has set its old data directory aside. */
  public boolean keepsData(String member) {
    return row(member).stream()
        .flatMap(row -> row.findings().stream())
        .anyMatch(finding -> finding.code() == ProblemCode.DATA_SET_ASIDE);
  }
}
