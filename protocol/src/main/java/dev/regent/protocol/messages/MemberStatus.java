package dev.regent.protocol.messages;

import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.LegacyText;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.status.NearMisses;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ReplayStatus;
import dev.regent.protocol.status.SavedWalFolder;
import dev.regent.protocol.status.Wait;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The status that a member reports about itself. The status is meant for operators. The failover
 * policy reads only the field {@code ready}: a member with a full disk uses that field to find a
 * standby that can replace it.
 *
 * @param role {@code primary}, {@code standby}, {@code arbiter}, or {@code none} while undecided
 * @param phase the state of its coordinator, and what it is waiting for
 * @param leaseLeftMillis the remaining time of the lease; 0 if there is none
 * @param fence the kind of fence, whether client access is open, and the fence's limitations
 * @param standbys the standbys as the primary sees them; empty on other members
 * @param unreachable the members that are unreachable according to its gossip
 * @param heardMillisAgo the age of the last message from each member; empty in Regent 0.4.0 or
 *     earlier
 * @param starts how many times this node has started PostgreSQL
 * @param lastBackup when the last backup ended, in ISO 8601; empty unless this is a primary that
 *     archives its WAL
 * @param slots the logical replication slots of its PostgreSQL server
 * @param trouble the {@code findings} as one text, for members that run Regent 0.3.0 or earlier
 * @param loss which commits a forced promotion of this standby would lose; empty while it receives
 *     the primary's heartbeats
 * @param replayDelayMillis the configured apply delay of a delayed standby; otherwise 0
 * @param upstream the source of this standby's WAL if it is not the primary: a member, or {@code
 *     archive}
 * @param phaseCode the stable name of the {@code phase}
 * @param findings the problems that this member has found on itself
 * @param backups what the backup repository can restore; empty if none is configured
 * @param nearMisses its pauses and delays of the last 24 hours; empty in Regent 0.3.0 or earlier
 * @param cache its part in cache warming; empty if it has none
 * @param longerLease the lease of a primary under load; empty while it uses the configured one
 * @param manualFailover whether it replaces a failed primary only on a command
 * @param waitingFor what keeps it from being or following a primary, or from having a synchronous
 *     standby
 * @param replay its unreplayed WAL; empty unless it is a standby that knows its replayed position
 * @param savedWal its newest folders with saved commits; empty in Regent 0.5.0 or earlier
 */
@RecordBuilder
public record MemberStatus(
    MemberId member,
    String role,
    String phase,
    Epoch promise,
    Optional<ClusterState> clusterState,
    boolean ready,
    int timeline,
    Lsn lsn,
    String copy,
    long leaseLeftMillis,
    Fence fence,
    List<Standby> standbys,
    Set<MemberId> unreachable,
    Map<String, Long> heardMillisAgo,
    String postgres,
    String synchronousCommit,
    long starts,
    String lastBackup,
    List<Slot> slots,
    String trouble,
    String loss,
    long replayDelayMillis,
    String upstream,
    PhaseCode phaseCode,
    List<Finding> findings,
    Optional<BackupStatus> backups,
    Optional<NearMisses> nearMisses,
    Optional<CacheStatus> cache,
    Optional<LongerLease> longerLease,
    boolean manualFailover,
    Optional<Wait> waitingFor,
    Optional<ReplayStatus> replay,
    List<SavedWalFolder> savedWal) {

  /**
   * The maximum length of {@code trouble} and {@code loss}, in characters. The limit is needed
   * because {@code trouble} may quote messages of PostgreSQL.
   */
  private static final int MAX_TEXT_LENGTH = 4000;

  /** These limits keep a status within the largest message that the transport sends. */
  private static final int MAX_FINDINGS = 20;

  private static final int MAX_FINDING_LENGTH = 1500;

  /** Fills in the fields that older versions do not send. */
  public MemberStatus {
    trouble = PlainText.of(trouble, MAX_TEXT_LENGTH);
    loss = loss == null ? "" : PlainText.of(loss, MAX_TEXT_LENGTH);
    upstream = upstream == null ? "" : upstream;
    lastBackup = lastBackup == null ? "" : lastBackup;
    backups = backups == null ? Optional.empty() : backups;
    cache = cache == null ? Optional.empty() : cache;
    longerLease = longerLease == null ? Optional.empty() : longerLease;
    waitingFor = waitingFor == null ? Optional.empty() : waitingFor;
    replay = replay == null ? Optional.empty() : replay;
    savedWal = savedWal == null ? List.of() : List.copyOf(savedWal);
    nearMisses = nearMisses == null ? Optional.empty() : nearMisses;
    slots = slots == null ? List.of() : List.copyOf(slots);
    unreachable = unreachable == null ? Set.of() : Set.copyOf(unreachable);
    heardMillisAgo = heardMillisAgo == null ? Map.of() : Map.copyOf(heardMillisAgo);
    phaseCode = phaseCode == null ? LegacyText.phaseCode(phase) : phaseCode;
    findings =
        (findings == null ? LegacyText.findings(trouble) : findings)
            .stream()
                .limit(MAX_FINDINGS)
                .map(finding -> finding.truncated(MAX_FINDING_LENGTH))
                .toList();
  }

  /** Begins the status of a member that has no data and knows no cluster state. */
  public static MemberStatusBuilder builder(
      MemberId member, String role, PhaseCode code, String phase) {
    return MemberStatusBuilder.builder()
        .member(member)
        .role(role)
        .phaseCode(code)
        .phase(phase)
        .promise(Epoch.NONE)
        .clusterState(Optional.empty())
        .lsn(Lsn.ZERO)
        .copy("")
        .fence(new Fence("", false, 0, "", false))
        .standbys(List.of())
        .postgres("")
        .synchronousCommit("")
        .trouble("")
        .findings(List.of());
  }

  /** Returns a copy with additional findings, which are also appended to {@code trouble}. */
  public MemberStatus withFindings(List<Finding> more) {
    if (more.isEmpty()) {
      return this;
    }
    String text =
        Stream.concat(Stream.of(trouble), more.stream().map(LegacyText::trouble))
            .filter(part -> !part.isEmpty())
            .collect(Collectors.joining("; "));
    return MemberStatusBuilder.from(this)
        .trouble(text)
        .findings(Stream.concat(findings.stream(), more.stream()).toList())
        .build();
  }

  /**
   * The state of the fence.
   *
   * @param movedMillisAgo the time since client access was last opened or blocked, or since the
   *     node started if access has not changed
   * @param holdsSessions whether the lease has expired and established sessions are held
   */
  public record Fence(
      String kind, boolean open, long movedMillisAgo, String note, boolean holdsSessions) {}

  /**
   * A logical replication slot.
   *
   * @param reader the connected consumer; empty if there is none
   * @param retainedBytes how much WAL the slot retains on disk
   */
  public record Slot(String name, String reader, long retainedBytes, SlotState state) {
    /** Removes control characters from the consumer's name, which the client controls. */
    public Slot {
      reader = PlainText.of(reader, 200);
    }
  }

  /** What happens to a logical replication slot in a failover. */
  public enum SlotState {
    /** The consumer can continue after a failover, provided that a standby has the slot. */
    FAILOVER,
    /**
     * The slot is lost in a failover, because it was created without the option {@code failover}.
     */
    LOCAL,
    /** The slot is lost in a failover, because slot synchronization needs PostgreSQL 17. */
    UNSUPPORTED,
    /** The WAL that the consumer needs next has been removed. */
    LOST,
    /** The slot is a standby's synchronized copy of a slot on the primary. */
    COPY,
    /** The slot is left over from the time when this standby was the primary. */
    FORMER
  }

  /**
   * One standby as the primary sees it.
   *
   * @param delayMicros how long the last confirmation of WAL took; 0 if unknown
   */
  @RecordBuilder
  public record Standby(
      String applicationName,
      MemberId member,
      String state,
      Lsn confirmed,
      long lagBytes,
      long delayMicros)
      implements StandbyBuilder.With {

    /** Returns this standby with {@code delayMicros} set to the given delay. */
    public Standby delayed(Duration delay) {
      return withDelayMicros(delay.toNanos() / 1000);
    }
  }
}
