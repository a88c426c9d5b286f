package dev.regent.protocol.messages;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import dev.regent.protocol.status.LegacyText;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.Resignation;
import dev.regent.protocol.values.Shortfall;
import dev.regent.protocol.values.Suspect;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** An answer of a member to a {@link Request}. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "answer")
@JsonSubTypes({
  @JsonSubTypes.Type(value = Answer.HeartbeatAcked.class, name = "heartbeat-acked"),
  @JsonSubTypes.Type(value = Answer.VoteGranted.class, name = "vote-granted"),
  @JsonSubTypes.Type(value = Answer.ClusterStateRecorded.class, name = "cluster-state-recorded"),
  @JsonSubTypes.Type(value = Answer.Detached.class, name = "detached"),
  @JsonSubTypes.Type(value = Answer.ResignationRecorded.class, name = "resignation-recorded"),
  @JsonSubTypes.Type(value = Answer.Refused.class, name = "refused"),
  @JsonSubTypes.Type(value = Answer.Known.class, name = "known"),
  @JsonSubTypes.Type(value = Answer.RingGranted.class, name = "ring-granted"),
  @JsonSubTypes.Type(value = Answer.ConfirmsFromMemory.class, name = "confirms-from-memory"),
  @JsonSubTypes.Type(value = Answer.Noted.class, name = "noted"),
  @JsonSubTypes.Type(value = Answer.Accepted.class, name = "accepted"),
  @JsonSubTypes.Type(value = Answer.Declined.class, name = "declined"),
  @JsonSubTypes.Type(value = Answer.SettingsRead.class, name = "settings-read"),
  @JsonSubTypes.Type(value = Answer.SettingsStored.class, name = "settings-stored"),
  @JsonSubTypes.Type(value = Answer.SettingsDescribed.class, name = "settings-described"),
  @JsonSubTypes.Type(value = Answer.StatusReported.class, name = "status-reported")
})
public sealed interface Answer {

  /** An answer with the contents of the sender's witness record. */
  sealed interface WithRecord extends Answer {
    Optional<ClusterState> clusterState();

    Optional<Resignation> resignation();
  }

  /** The request was executed. */
  sealed interface Confirmation extends Answer {}

  /**
   * An answer to an operator's command or to a status request. Of these answers, only {@link
   * StatusReported} can also affect a failover decision.
   */
  sealed interface ToOperator extends Answer {}

  /**
   * The witness acknowledged a heartbeat, and votes for no other member until the lease has
   * expired.
   *
   * @param revision the newest revision of this epoch's cluster state that the witness has; 0 if it
   *     has none
   */
  record HeartbeatAcked(Epoch epoch, long sequence, long revision) implements Confirmation {}

  /**
   * The witness granted its vote and recorded the promise. In reply to a pre-vote, it means that
   * the witness would grant its vote.
   *
   * @param restarted true if no heartbeat has confirmed the witness's record since its node
   *     started. Such a witness may have been restored from a snapshot, so its record may be
   *     outdated (S18). Versions before 0.4.0 do not send this field
   */
  record VoteGranted(
      Epoch epoch,
      Optional<ClusterState> clusterState,
      Optional<Resignation> resignation,
      boolean restarted)
      implements WithRecord {
    public VoteGranted(
        Epoch epoch, Optional<ClusterState> clusterState, Optional<Resignation> resignation) {
      this(epoch, clusterState, resignation, false);
    }
  }

  /** The witness has recorded the cluster state. */
  record ClusterStateRecorded(Epoch epoch, long revision) implements Confirmation {}

  /**
   * The standby no longer receives WAL from a primary of a lower epoch, and its WAL ends at this
   * position.
   */
  record Detached(Epoch epoch, Copy copy, Position position) implements Confirmation {}

  /**
   * The standby has written the marker file that {@code synchronous_commit = remote_write}
   * requires. At that level the standby confirms WAL that may be only in memory, and a reboot can
   * lose that WAL. The marker ensures that the standby no longer counts as in sync after a reboot
   * (S4).
   */
  record ConfirmsFromMemory() implements Confirmation {}

  /** The witness has recorded that the primary resigned. */
  record ResignationRecorded(Epoch epoch) implements Confirmation {}

  /**
   * The request was refused. The answer includes the witness's promised epoch and its cluster
   * state, so that a sender with outdated information learns the newer values (S2).
   */
  record Refused(
      Epoch promise,
      Optional<ClusterState> clusterState,
      Optional<Resignation> resignation,
      Refusal reason)
      implements WithRecord {}

  /**
   * The member's knowledge of the cluster, in reply to {@link Request.Inquire}.
   *
   * @param recorded whether its witness has a record on disk; a witness without a record does not
   *     vote (S2)
   * @param holdsData whether it has a data directory
   * @param ring the number of the gossip ring (the Pekko cluster) that it has joined; 0 if it is in
   *     no ring
   * @param promisedRing the highest number of a gossip ring that its witness knows
   * @param toAdopt the system identifier of its existing database, if a new cluster should adopt it
   * @param configured the members in its configuration, in order; a cluster is created only if all
   *     members have the same list
   * @param leaseNanos the lease that its witness last granted; 0 if there was none
   * @param heardPrimary whether its witness has acknowledged a heartbeat since its node started;
   *     versions before 0.4.0 do not send this
   * @param walEnd how far its WAL reaches, if its PostgreSQL is in recovery (S18). The position is
   *     the end of a complete WAL record, and may be slightly before the actual end of the WAL. It
   *     is {@link Position#NONE} if the member has no data directory. It is empty if unknown, and
   *     versions before 0.4.0 do not send it
   * @param starting whether its PostgreSQL is starting, so that {@code walEnd} will soon be known
   */
  @RecordBuilder
  record Known(
      boolean recorded,
      boolean holdsData,
      Epoch promise,
      Optional<ClusterState> clusterState,
      Optional<Resignation> resignation,
      long ring,
      long promisedRing,
      Optional<String> toAdopt,
      List<MemberId> configured,
      long leaseNanos,
      boolean heardPrimary,
      Optional<Position> walEnd,
      boolean starting)
      implements WithRecord, KnownBuilder.With {
    public Known {
      configured = List.copyOf(configured);
      walEnd = walEnd == null ? Optional.empty() : walEnd;
    }

    /**
     * Creates the part of the answer that the witness knows, without the database to adopt and the
     * configured members.
     */
    public Known(
        boolean recorded,
        boolean holdsData,
        Epoch promise,
        Optional<ClusterState> clusterState,
        Optional<Resignation> resignation,
        long ring,
        long promisedRing) {
      this(
          recorded,
          holdsData,
          promise,
          clusterState,
          resignation,
          ring,
          promisedRing,
          Optional.empty(),
          List.of(),
          0,
          false,
          Optional.empty(),
          false);
    }

    /** Adds how far the sender's WAL reaches. */
    public Known withWal(Optional<Position> end, boolean isStarting) {
      return KnownBuilder.from(this).walEnd(end).starting(isStarting).build();
    }
  }

  /**
   * The witness allows the sender of the request to form the gossip ring (the Pekko cluster) with
   * this number.
   */
  record RingGranted(long number) implements Confirmation {}

  /** The request was received. This does not promise any action. */
  record Noted() implements Confirmation {}

  /** The operator's command was accepted and is being executed. */
  record Accepted(String sentence) implements ToOperator {}

  /**
   * The operator's command was rejected, and nothing was changed.
   *
   * @param passing whether the reason is temporary, so that a retry may succeed
   */
  record Declined(String reason, boolean passing, Shortfall shortfall) implements ToOperator {
    public Declined {
      shortfall = shortfall == null ? LegacyText.shortfall(reason) : shortfall;
    }

    public Declined(String reason, boolean passing) {
      this(reason, passing, Shortfall.NONE);
    }
  }

  /**
   * The member reloaded its configuration.
   *
   * @param shared the settings that should be equal on all data members, by key
   */
  record SettingsRead(List<SettingChange> changes, Map<String, String> shared)
      implements ToOperator {
    public SettingsRead {
      changes = List.copyOf(changes);
      shared = Map.copyOf(shared);
    }
  }

  /** The member has these changes of cluster settings on disk. */
  record SettingsStored(List<ClusterSetting> settings) implements ToOperator {
    public SettingsStored {
      settings = List.copyOf(settings);
    }
  }

  /** The member's values, in reply to {@link Request.DescribeSettings}. */
  record SettingsDescribed(List<SettingValue> settings) implements ToOperator {
    public SettingsDescribed {
      settings = List.copyOf(settings);
    }
  }

  /**
   * The member's status.
   *
   * @param examined the result for the request's suspect; empty until the member has examined it,
   *     and in versions before 0.6.0
   */
  record StatusReported(MemberStatus status, Optional<Suspect.Examined> examined)
      implements ToOperator {
    public StatusReported {
      examined = examined == null ? Optional.empty() : examined;
    }

    public StatusReported(MemberStatus status) {
      this(status, Optional.empty());
    }
  }
}
