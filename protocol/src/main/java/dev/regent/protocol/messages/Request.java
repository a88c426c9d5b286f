package dev.regent.protocol.messages;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Suspect;
import java.util.List;
import java.util.Optional;

/** A request from one member to another. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "ask")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Request.Heartbeat.class, name = "heartbeat"),
  @JsonSubTypes.Type(value = Request.PreVote.class, name = "pre-vote"),
  @JsonSubTypes.Type(value = Request.RequestVote.class, name = "vote"),
  @JsonSubTypes.Type(value = Request.RecordClusterState.class, name = "record"),
  @JsonSubTypes.Type(value = Request.Detach.class, name = "detach"),
  @JsonSubTypes.Type(value = Request.Resign.class, name = "resign"),
  @JsonSubTypes.Type(value = Request.BecomeCandidate.class, name = "become-candidate"),
  @JsonSubTypes.Type(value = Request.Leave.class, name = "leave"),
  @JsonSubTypes.Type(value = Request.ConfirmFromMemory.class, name = "confirm-from-memory"),
  @JsonSubTypes.Type(value = Request.Inquire.class, name = "inquire"),
  @JsonSubTypes.Type(value = Request.ClaimRing.class, name = "claim-ring"),
  @JsonSubTypes.Type(value = Request.ExecuteCommand.class, name = "execute-order"),
  @JsonSubTypes.Type(value = Request.ReportStatus.class, name = "status"),
  @JsonSubTypes.Type(value = Request.ShareSettings.class, name = "share-settings"),
  @JsonSubTypes.Type(value = Request.CheckSetting.class, name = "check-setting"),
  @JsonSubTypes.Type(value = Request.DescribeSettings.class, name = "describe-settings")
})
public sealed interface Request {

  /** A request that the member's witness answers. */
  sealed interface ToWitness extends Request {}

  /** A request that the node itself answers. */
  sealed interface ToNode extends Request {}

  /** A request that concerns the cluster settings. Versions before 0.4.0 do not answer it. */
  sealed interface ToSettings extends ToNode {}

  /** A request that only data members send. */
  sealed interface OfDataMember extends Request {}

  /**
   * Reports that the primary of this epoch is alive. Sent to every witness, once per heartbeat
   * interval.
   *
   * @param leaseNanos how long the primary serves clients after a majority has acknowledged this
   *     heartbeat
   * @param skipsReplay whether commits do not wait for replay although {@code remote_apply} is
   *     configured; versions before 0.5.0 do not send this
   */
  record Heartbeat(Epoch epoch, long revision, long sequence, long leaseNanos, boolean skipsReplay)
      implements ToWitness, OfDataMember {
    public Heartbeat(Epoch epoch, long revision, long sequence, long leaseNanos) {
      this(epoch, revision, sequence, leaseNanos, false);
    }

    /**
     * Returns how long a witness refuses to vote for another member after it has granted a lease.
     * This time is 2% longer than the lease, because the clocks of the primary and the witness may
     * run at different speeds.
     */
    public static long withClockMargin(long leaseNanos) {
      return leaseNanos + leaseNanos / 50;
    }
  }

  /**
   * Asks whether the witness would vote for the sender. The witness promises nothing by answering.
   * A candidate sends this request before {@link RequestVote}.
   */
  record PreVote(Epoch epoch) implements ToWitness, OfDataMember {}

  /**
   * Asks the witness to vote for the sender in this epoch. A witness votes once per epoch, and
   * records its vote before it answers.
   */
  record RequestVote(Epoch epoch) implements ToWitness, OfDataMember {}

  /** Asks the witness to record this cluster state. Sent by the epoch's primary only. */
  record RecordClusterState(ClusterState clusterState) implements ToWitness, OfDataMember {}

  /**
   * Asks a standby to stop receiving WAL from the old primary and to report its WAL position,
   * because the sender was elected for this epoch (S5).
   */
  record Detach(Epoch epoch) implements ToNode, OfDataMember {}

  /** Reports that the primary has ended its own epoch (S14). */
  record Resign(Resignation resignation) implements ToWitness, OfDataMember {}

  /**
   * Asks a standby to become a candidate, because that standby has more WAL than the sender (S4),
   * or the same WAL and a higher priority.
   */
  record BecomeCandidate(Epoch epoch) implements ToNode, OfDataMember {}

  /**
   * Asks the primary to remove the sender from the in-sync set, so that commits do not wait for the
   * sender. A standby sends this request before it stops, before it is cloned again, and while its
   * disk is full.
   */
  record Leave() implements ToNode, OfDataMember {}

  /**
   * Asks a standby to write a marker file before {@code remote_write} takes effect. The marker
   * states that the standby may confirm WAL that is only in memory, so that the standby no longer
   * counts as in sync after a reboot (S4).
   */
  record ConfirmFromMemory() implements ToNode, OfDataMember {}

  /** Asks what the member knows. Answered even by a witness without a record (S2). */
  record Inquire() implements ToWitness {}

  /**
   * Asks the witness for permission to form the gossip ring (the Pekko cluster) with this number.
   */
  record ClaimRing(long number) implements ToWitness {}

  /** Forwards an operator's command to the member that can execute it. */
  record ExecuteCommand(OperatorCommand order) implements ToNode {}

  /**
   * Asks for the member's status. The status is shown to operators, and a member with a full disk
   * uses it to find a standby that can replace it.
   *
   * @param suspect the place of the sender's fault, which the member examines in the background.
   *     Versions before 0.6.0 ignore this field
   */
  record ReportStatus(Optional<Suspect> suspect) implements ToNode {
    public ReportStatus {
      suspect = suspect == null ? Optional.empty() : suspect;
    }

    public ReportStatus() {
      this(Optional.empty());
    }
  }

  /**
   * Asks the member to store those changes that supersede its own, and to return all that it has.
   */
  record ShareSettings(List<ClusterSetting> settings) implements ToSettings {
    public ShareSettings {
      settings = List.copyOf(settings);
    }
  }

  /**
   * Asks whether the member could use this value, or the removal of the key if the value is empty.
   * The member changes nothing.
   */
  record CheckSetting(String key, Optional<String> value) implements ToSettings {}

  /** Asks for the member's value of this key, or of all keys if the key is empty. */
  record DescribeSettings(String key) implements ToSettings {}
}
