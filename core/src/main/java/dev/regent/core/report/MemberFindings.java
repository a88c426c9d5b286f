package dev.regent.core.report;

import dev.regent.core.values.ProcessFailure;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.util.List;
import java.util.stream.Collectors;

/** The problems that keep a member from voting or replicating, with consequence and remedy. */
public final class MemberFindings {
  private MemberFindings() {}

  /** The witness record cannot be written; the message names the file and the error. */
  public static Finding witnessWriteFailed(String message) {
    return warning(
        ProblemCode.WITNESS_WRITE_FAILED,
        message,
        "this member cannot vote, because each vote must be written to disk",
        Remedies.forWrite(message));
  }

  static Finding diskAlmostFull(String message) {
    return warning(
        ProblemCode.DISK_ALMOST_FULL,
        message,
        "a standby stops receiving WAL, and a primary switches over to a standby unless failover is manual",
        "enlarge the disk, or delete files that do not belong to PostgreSQL; the member then resumes automatically");
  }

  /**
   * Reports that the primary's data is missing. The finding has no separate consequence, because
   * the message already states it. It omits the forced promotion, which is only the last resort.
   */
  static Finding primaryDataMissing(String message) {
    return warning(
        ProblemCode.PRIMARY_DATA_MISSING,
        message,
        "",
        "check that this member's data disk is mounted, then restart its node. If that disk is lost, run regent explain PRIMARY_DATA_MISSING");
  }

  /** The target is a standby, so that its silence is listed as the cause. */
  static Finding rolledBack(String message, InSyncSet former) {
    Finding finding =
        warning(
            ProblemCode.PRIMARY_DATA_MISSING,
            message,
            "",
            "start the standbys if they are stopped; one of them then becomes the primary");
    return former.isEmpty() ? finding : finding.withTarget(former.members().getFirst().name());
  }

  static Finding primaryDataOutdated(String message) {
    return warning(
        ProblemCode.PRIMARY_DATA_OUTDATED,
        message,
        "this member is not elected while another member may have more WAL",
        "start that member if it is stopped. If its WAL is lost or cannot be fetched, run regent explain PRIMARY_DATA_OUTDATED");
  }

  static Finding dataDiverged(MemberId member, String reason) {
    return warning(
            ProblemCode.DATA_DIVERGED,
            "keeps its data and does not follow the primary: " + reason,
            "this member may have the only copy of acknowledged commits",
            ("Regent sets this data aside and clones the primary when there is disk space for both."
                    + " If this problem stays, free that space; or read the data with pg_dump, and"
                    + " then discard it with regent reinit %s")
                .formatted(member))
        .withCommand("regent explain " + ProblemCode.DATA_DIVERGED);
  }

  static Finding restoredPrimaryLost(MemberId primary) {
    return warning(
        ProblemCode.RESTORE_NOT_FINISHED,
        "has the data from before the restore, and has not cloned the restored primary " + primary,
        "no other member has the restored data, and this member cannot tell whether that primary still serves clients",
        "start %s. Or, to undo the restore without it, power it off and run regent restore --undo --off %1$s"
            .formatted(primary));
  }

  /** Reports kept data that cannot be dumped, because PostgreSQL does not start with it. */
  static Finding unreadableDataKept(MemberId member, String reason) {
    return dataDiverged(member, reason)
        .withRemedy(
            ("PostgreSQL cannot read this data. Regent sets it aside and clones the primary when there is disk space for both."
                    + " If this problem stays, free that space; or copy the data directory to another machine, and then run regent reinit %s")
                .formatted(member));
  }

  static Finding waitingForOtherSite(List<MemberId> silent) {
    String names = silent.stream().map(MemberId::name).collect(Collectors.joining(", "));
    return warning(
            ProblemCode.WAITING_FOR_OTHER_SITE,
            "waits for an answer from %s in another site".formatted(names),
            "all members of this site were down, and the other site may have been promoted meanwhile",
            "restore the network link; or, if you are sure that no other site was promoted, allow an election")
        .withCommand("regent resume --ignore-other-site");
  }

  static Finding addressNotRecorded(String configured, String recorded) {
    return warning(
        ProblemCode.ADDRESS_NOT_RECORDED,
        "is configured with the address %s, but the cluster has recorded %s"
            .formatted(configured, recorded),
        "the other members send their messages to the recorded address",
        "if the whole cluster has moved, stop all members and run regent readdress on each; if only this member has moved, stop it and run regent readdress --this-member; otherwise correct the configuration");
  }

  /** PostgreSQL exits at its start with this error. The text omits what changes with each start. */
  public static Finding startFailed(ProcessFailure failure) {
    return warning(
        ProblemCode.POSTGRES_START_FAILED,
        "PostgreSQL does not start: "
            + failure.sentence().replaceAll("\\[\\d+] (postmaster )?", ""),
        "Regent keeps the data and retries the start",
        Remedies.forStart(failure));
  }

  static Finding witnessRecordMissing() {
    return warning(
        ProblemCode.WITNESS_RECORD_MISSING,
        "has no witness record, and cannot rebuild it because another member has none either",
        "this member does not vote or start PostgreSQL",
        "wait if the cluster has a primary; otherwise follow the first line of regent status");
  }

  static Finding foreignDirectory(String reason) {
    return warning(
        ProblemCode.POSTGRES_START_FAILED,
        "PostgreSQL is not started: " + reason,
        "this member votes, but cannot become a standby or the primary",
        "correct that, or move the data directory away to get a clone; then restart this member's node");
  }

  static Finding damagedDirectory(String reason, boolean reportsOnly) {
    return warning(
        ProblemCode.POSTGRES_DAMAGED,
        reason,
        reportsOnly
            ? "PostgreSQL cannot start here, and the setting repair is report; regent reinit replaces the directory"
            : "PostgreSQL cannot start here; Regent sets the directory aside and clones the primary",
        "check this member's disk. If no other member can become the primary, restore that file and restart this node. If the file is lost, run regent explain PRIMARY_DATA_MISSING");
  }

  /** The last clone has failed with this error. */
  public static Finding cloneFailed(String reason) {
    return warning(
        ProblemCode.CLONE_FAILED,
        "cannot be cloned: " + reason,
        "this member cannot take over until a clone succeeds; Regent keeps retrying",
        Remedies.forClone(reason));
  }

  static Finding initdbFailed(String reason) {
    return warning(
        ProblemCode.INITDB_FAILED,
        "cannot create the cluster's database: " + reason,
        "the cluster cannot start until initdb succeeds; Regent keeps retrying",
        reason.contains("locale")
            ? "install the locale on this member, or choose another one"
            : Remedies.forStart(reason));
  }

  /** A running standby gets no WAL; the reason is the last error about that. */
  public static Finding notStreaming(String reason) {
    return warning(
        ProblemCode.STANDBY_NOT_STREAMING,
        "receives no WAL from the primary: " + reason,
        "it cannot take over once the primary commits without it",
        Remedies.forStream(reason));
  }

  private static Finding warning(ProblemCode code, String problem, String meaning, String remedy) {
    return Finding.of(code, Tone.WARNING, problem, meaning, remedy);
  }
}
