package dev.regent.protocol.status;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cluster as one member sees it: {@code GET /regent/status}. An unknown value is {@code null}
 * in JSON and empty here.
 *
 * @param answeredBy the member that produced this status
 * @param leaseMillis the configured lease, or the longer one that a primary under load asks for
 * @param clusterState the newest state that any member knows; empty before the first election
 * @param members all members, including unreachable ones
 * @param summary the three lines that an operator reads first
 * @param findings the current problems, most severe first, each root cause before its consequences
 * @param backups what the backup repository can restore; empty if none is configured
 * @param backupSummary the verdict on the backups; empty without a repository or a problem. It is
 *     not part of {@code summary}, because earlier versions expect three lines there
 * @param waitingFor what the cluster waits for while it has no primary or no synchronous standby
 * @param failoverMillis how long a failover would take now; empty if none is possible, or if the
 *     successor's replay makes no progress
 */
@RecordBuilder
public record ClusterStatus(
    String cluster,
    String answeredBy,
    long leaseMillis,
    Optional<RecordedState> clusterState,
    List<MemberRow> members,
    List<SummaryLine> summary,
    List<Finding> findings,
    Optional<BackupStatus> backups,
    Optional<SummaryLine> backupSummary,
    Optional<Wait> waitingFor,
    Optional<Long> failoverMillis) {

  /** Fills in the fields that another version does not send. */
  public ClusterStatus {
    cluster = text(cluster);
    answeredBy = text(answeredBy);
    clusterState = clusterState == null ? Optional.empty() : clusterState;
    members = list(members);
    summary = list(summary);
    findings = list(findings);
    backups = backups == null ? Optional.empty() : backups;
    backupSummary = backupSummary == null ? Optional.empty() : backupSummary;
    waitingFor = waitingFor == null ? Optional.empty() : waitingFor;
    failoverMillis = failoverMillis == null ? Optional.empty() : failoverMillis;
  }

  /**
   * The cluster state that a majority of the voters has recorded.
   *
   * @param formerData the members that keep the data from before a major upgrade or a restore
   * @param restored whether that data is from before a restore
   */
  public record RecordedState(
      long epoch,
      long revision,
      String primary,
      Optional<String> primaryCopy,
      List<CopyRow> inSync,
      List<String> witnesses,
      int acks,
      Optional<String> systemId,
      int timeline,
      boolean paused,
      String members,
      List<String> formerData,
      boolean restored) {

    /** Fills in the fields that another version does not send. */
    public RecordedState {
      primary = text(primary);
      inSync = list(inSync);
      witnesses = list(witnesses);
      members = text(members);
      formerData = list(formerData);
    }

    /** Returns the synchronous standbys: the members that confirm commits. */
    public List<String> inSyncMembers() {
      return inSync.stream().map(CopyRow::member).toList();
    }
  }

  /** A data directory, identified by its member and its copy id. */
  public record CopyRow(String member, String copy) {}

  /**
   * One line of the summary at the top of the status.
   *
   * @param code the problem that the line reports, if any
   */
  public record SummaryLine(String title, String text, Tone tone, Optional<ProblemCode> code) {
    /** Fills in the code, which earlier versions do not send. */
    public SummaryLine {
      code = code == null ? Optional.empty() : code;
    }
  }

  /** The severity of a finding or a summary line. */
  public enum Tone {
    /** No action is needed. */
    @JsonProperty("good")
    GOOD,
    /** Act before the next failure. */
    @JsonProperty("warning")
    WARNING,
    /** This member cannot tell; another member may know. */
    @JsonProperty("unknown")
    UNKNOWN,
    /** Act now. */
    @JsonProperty("bad")
    BAD
  }

  /** Returns the member with this name, if there is one. */
  public Optional<MemberRow> member(String name) {
    return members.stream().filter(row -> row.member().equals(name)).findFirst();
  }

  /** Returns the primary that the cluster state names; empty before the first election. */
  public String recordedPrimary() {
    return clusterState.map(RecordedState::primary).orElse("");
  }

  /**
   * Whether the member is in a different site from the primary, and therefore neither votes nor
   * confirms commits.
   */
  public boolean isRemote(MemberRow row) {
    return member(recordedPrimary())
        .filter(primary -> !primary.site().equals(row.site()))
        .isPresent();
  }

  /** The primary's epoch; 0 before the first election. */
  public long recordedEpoch() {
    return clusterState.map(RecordedState::epoch).orElse(0L);
  }

  /** Whether automatic failover is paused. */
  public boolean isPaused() {
    return clusterState.filter(RecordedState::paused).isPresent();
  }

  /** Returns the member that reports that it is the primary and accepts clients. */
  public Optional<MemberRow> servingPrimary() {
    return members.stream().filter(row -> row.isPrimary() && row.ready()).findFirst();
  }

  /** Returns the synchronous standbys: the members that confirm commits. */
  public List<String> inSync() {
    return clusterState.map(RecordedState::inSyncMembers).orElse(List.of());
  }

  /** Returns how many in-sync standbys must confirm each commit. */
  public int acks() {
    return clusterState.map(RecordedState::acks).orElse(0);
  }

  static String text(@Nullable String some) {
    return some == null ? "" : some;
  }

  private static <T> List<T> list(@Nullable List<T> some) {
    return some == null ? List.of() : List.copyOf(some);
  }
}
