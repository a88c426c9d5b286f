package dev.regent.node.observation.status;

import static dev.regent.protocol.status.ProblemCode.ARCHIVING_BEHIND;
import static dev.regent.protocol.status.ProblemCode.ARCHIVING_FAILED;
import static dev.regent.protocol.status.ProblemCode.BACKUP_FAILED;
import static dev.regent.protocol.status.ProblemCode.BACKUP_IN_FUTURE;
import static dev.regent.protocol.status.ProblemCode.BACKUP_OVERDUE;
import static dev.regent.protocol.status.ProblemCode.BACKUP_REPOSITORY_FOREIGN;
import static dev.regent.protocol.status.ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE;
import static dev.regent.protocol.status.ProblemCode.CERTIFICATE_INVALID;
import static dev.regent.protocol.status.ProblemCode.CLONE_FAILED;
import static dev.regent.protocol.status.ProblemCode.CLONE_STALLED;
import static dev.regent.protocol.status.ProblemCode.CLUSTER_NOT_INITIALIZED;
import static dev.regent.protocol.status.ProblemCode.DATA_DIRECTORY_NOT_REPLACEABLE;
import static dev.regent.protocol.status.ProblemCode.DATA_DIVERGED;
import static dev.regent.protocol.status.ProblemCode.DISK_ALMOST_FULL;
import static dev.regent.protocol.status.ProblemCode.ELECTION_IN_PROGRESS;
import static dev.regent.protocol.status.ProblemCode.FAILOVER_AWAITS_COMMAND;
import static dev.regent.protocol.status.ProblemCode.FAILOVER_PAUSED;
import static dev.regent.protocol.status.ProblemCode.FAILOVER_SLOW;
import static dev.regent.protocol.status.ProblemCode.HOST_NOT_RESOLVED;
import static dev.regent.protocol.status.ProblemCode.INITDB_FAILED;
import static dev.regent.protocol.status.ProblemCode.LARGE_PACKETS_LOST;
import static dev.regent.protocol.status.ProblemCode.LINK_BROKEN;
import static dev.regent.protocol.status.ProblemCode.LOGIN_FAILED;
import static dev.regent.protocol.status.ProblemCode.MEMBER_UNREACHABLE;
import static dev.regent.protocol.status.ProblemCode.NO_ELIGIBLE_CANDIDATE;
import static dev.regent.protocol.status.ProblemCode.NO_PRIMARY;
import static dev.regent.protocol.status.ProblemCode.NO_QUORUM;
import static dev.regent.protocol.status.ProblemCode.NO_SPACE_FOR_CLONE;
import static dev.regent.protocol.status.ProblemCode.NO_SYNC_STANDBY;
import static dev.regent.protocol.status.ProblemCode.PASSWORDS_DIFFER;
import static dev.regent.protocol.status.ProblemCode.PORT_UNREACHABLE;
import static dev.regent.protocol.status.ProblemCode.POSTGRES_DAMAGED;
import static dev.regent.protocol.status.ProblemCode.POSTGRES_START_FAILED;
import static dev.regent.protocol.status.ProblemCode.POSTGRES_WOULD_NOT_START;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_BLOCKS_CLIENTS;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_DATA_MISSING;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_DEGRADED;
import static dev.regent.protocol.status.ProblemCode.PRIMARY_UNREACHABLE;
import static dev.regent.protocol.status.ProblemCode.QUORUM_AT_RISK;
import static dev.regent.protocol.status.ProblemCode.REPLAY_BLOCKED;
import static dev.regent.protocol.status.ProblemCode.REPLICATION_LAG;
import static dev.regent.protocol.status.ProblemCode.REPLICATION_LIMIT_REACHED;
import static dev.regent.protocol.status.ProblemCode.SECOND_REPOSITORY_BEHIND;
import static dev.regent.protocol.status.ProblemCode.SECOND_REPOSITORY_UNAVAILABLE;
import static dev.regent.protocol.status.ProblemCode.SECOND_REPOSITORY_UNRELIABLE;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_IN_SYNC;
import static dev.regent.protocol.status.ProblemCode.STANDBY_NOT_STREAMING;
import static dev.regent.protocol.status.ProblemCode.TOO_FEW_SYNC_STANDBYS;
import static dev.regent.protocol.status.ProblemCode.WAITING_FOR_OTHER_SITE;
import static dev.regent.protocol.status.ProblemCode.WITNESS_WRITE_FAILED;

import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.status.ProblemCode;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The table of which problem explains which. {@code CausalityTest} fails for a code that is neither
 * in a row nor listed there as independent.
 */
record Causality(ClusterStatus status) {
  /** Which members a cause must concern to explain a consequence. */
  enum Scope {
    SAME_MEMBER,
    /** The cause concerns both ends of the link that the consequence names. */
    SAME_LINK,
    /** The cause concerns the primary and the member that has the consequence. */
    LINK_TO_PRIMARY,
    /** The cause concerns the consequence's target. */
    TARGET,
    /** The cause concerns the stopped member to which the consequence could not connect. */
    STOPPED_TARGET,
    /**
     * The consequence could not connect to the PostgreSQL port of the cause's member, and only to
     * that port.
     */
    POSTGRES_PORT,
    /** The cause could not connect to the running member that has the consequence. */
    RUNNING_TARGET,
    /** The member that has the consequence has no address for another one. */
    WITHOUT_ADDRESS,
    /** A member with a foreign certificate authority has the consequence, or has observed it. */
    FOREIGN_AUTHORITY,
    PRIMARY,
    /** The primary, unless it serves clients normally. */
    FAILED_PRIMARY,
    /** The consequence is a failed connection to the last primary, whose node alone is running. */
    PRIMARY_WITHOUT_SERVER,
    /** A data member in the primary's site, other than the primary. */
    STANDBY,
    /** A member in the primary's site. */
    SITE,
    /** A member outside the primary's site. */
    OTHER_SITE,
    ANY
  }

  record Row(Set<ProblemCode> causes, Scope scope, Set<ProblemCode> effects) {}

  private static final Set<ProblemCode> NETWORK =
      EnumSet.of(LINK_BROKEN, PORT_UNREACHABLE, LARGE_PACKETS_LOST);

  private static final Set<ProblemCode> CANNOT_REPLICATE =
      EnumSet.of(STANDBY_NOT_STREAMING, CLONE_FAILED, CLONE_STALLED, STANDBY_NOT_IN_SYNC);

  /** The problems of a standby itself that keep it from taking over. */
  private static final Set<ProblemCode> STANDBY_FAULTS =
      EnumSet.of(
          DISK_ALMOST_FULL,
          DATA_DIVERGED,
          POSTGRES_START_FAILED,
          POSTGRES_DAMAGED,
          LOGIN_FAILED,
          REPLAY_BLOCKED);

  private static final Set<ProblemCode> SERVER_FAULTS =
      EnumSet.of(POSTGRES_START_FAILED, POSTGRES_DAMAGED, INITDB_FAILED);

  private static final Set<ProblemCode> NO_STANDBY =
      EnumSet.of(NO_SYNC_STANDBY, TOO_FEW_SYNC_STANDBYS, PRIMARY_BLOCKS_CLIENTS);

  private static final Set<ProblemCode> NO_MAJORITY =
      EnumSet.of(NO_QUORUM, QUORUM_AT_RISK, PRIMARY_BLOCKS_CLIENTS);

  private static final Set<ProblemCode> SILENT = Set.of(MEMBER_UNREACHABLE);

  /** No chain of rows may lead from a problem back to itself. */
  static final List<Row> ROWS =
      List.of(
          new Row(
              Set.of(PORT_UNREACHABLE, LARGE_PACKETS_LOST), Scope.SAME_LINK, Set.of(LINK_BROKEN)),
          new Row(Set.of(LINK_BROKEN), Scope.SAME_MEMBER, SILENT),
          new Row(NETWORK, Scope.LINK_TO_PRIMARY, CANNOT_REPLICATE),
          new Row(NETWORK, Scope.RUNNING_TARGET, SILENT),
          new Row(Set.of(HOST_NOT_RESOLVED), Scope.WITHOUT_ADDRESS, SILENT),
          new Row(Set.of(CERTIFICATE_INVALID), Scope.FOREIGN_AUTHORITY, SILENT),
          new Row(Set.of(CERTIFICATE_INVALID), Scope.FOREIGN_AUTHORITY, CANNOT_REPLICATE),
          new Row(Set.of(CERTIFICATE_INVALID), Scope.SAME_MEMBER, Set.of(POSTGRES_WOULD_NOT_START)),
          new Row(SILENT, Scope.STOPPED_TARGET, Set.of(PORT_UNREACHABLE)),
          new Row(SERVER_FAULTS, Scope.POSTGRES_PORT, Set.of(PORT_UNREACHABLE)),
          new Row(
              SERVER_FAULTS,
              Scope.FAILED_PRIMARY,
              Set.of(PRIMARY_DEGRADED, STANDBY_NOT_STREAMING, CLONE_FAILED)),
          new Row(
              SILENT,
              Scope.PRIMARY,
              Set.of(
                  PRIMARY_UNREACHABLE, ELECTION_IN_PROGRESS, STANDBY_NOT_STREAMING, CLONE_FAILED)),
          new Row(
              SILENT,
              Scope.PRIMARY,
              Set.of(NO_PRIMARY, NO_ELIGIBLE_CANDIDATE, FAILOVER_AWAITS_COMMAND)),
          new Row(
              Set.of(PRIMARY_DATA_MISSING, FAILOVER_PAUSED),
              Scope.PRIMARY_WITHOUT_SERVER,
              Set.of(PORT_UNREACHABLE, STANDBY_NOT_STREAMING)),
          new Row(Set.of(ELECTION_IN_PROGRESS), Scope.ANY, Set.of(STANDBY_NOT_STREAMING)),
          new Row(SILENT, Scope.STANDBY, Set.of(NO_ELIGIBLE_CANDIDATE)),
          new Row(SILENT, Scope.TARGET, Set.of(PRIMARY_DATA_MISSING)),
          new Row(SILENT, Scope.STANDBY, NO_STANDBY),
          new Row(SILENT, Scope.SITE, NO_MAJORITY),
          new Row(Set.of(WITNESS_WRITE_FAILED), Scope.SITE, NO_MAJORITY),
          new Row(Set.of(WITNESS_WRITE_FAILED), Scope.STANDBY, Set.of(TOO_FEW_SYNC_STANDBYS)),
          new Row(Set.of(LINK_BROKEN), Scope.STANDBY, Set.of(QUORUM_AT_RISK)),
          new Row(SILENT, Scope.OTHER_SITE, Set.of(WAITING_FOR_OTHER_SITE)),
          new Row(SILENT, Scope.ANY, Set.of(CLUSTER_NOT_INITIALIZED)),
          new Row(Set.of(PASSWORDS_DIFFER), Scope.SAME_MEMBER, CANNOT_REPLICATE),
          new Row(Set.of(REPLICATION_LIMIT_REACHED), Scope.PRIMARY, Set.of(CLONE_FAILED)),
          new Row(
              Set.of(NO_SPACE_FOR_CLONE, DATA_DIRECTORY_NOT_REPLACEABLE),
              Scope.SAME_MEMBER,
              Set.of(CLONE_FAILED)),
          new Row(
              Set.of(DISK_ALMOST_FULL, LOGIN_FAILED), Scope.SAME_MEMBER, Set.of(PRIMARY_DEGRADED)),
          new Row(Set.of(DISK_ALMOST_FULL), Scope.SAME_MEMBER, Set.of(WITNESS_WRITE_FAILED)),
          new Row(STANDBY_FAULTS, Scope.SAME_MEMBER, Set.of(STANDBY_NOT_IN_SYNC)),
          new Row(STANDBY_FAULTS, Scope.STANDBY, NO_STANDBY),
          new Row(CANNOT_REPLICATE, Scope.STANDBY, NO_STANDBY),
          new Row(Set.of(REPLAY_BLOCKED), Scope.TARGET, Set.of(FAILOVER_SLOW)),
          new Row(Set.of(STANDBY_NOT_STREAMING), Scope.SAME_MEMBER, Set.of(REPLICATION_LAG)),
          new Row(
              Set.of(BACKUP_REPOSITORY_UNAVAILABLE, BACKUP_REPOSITORY_FOREIGN),
              Scope.ANY,
              Set.of(ARCHIVING_FAILED, ARCHIVING_BEHIND, BACKUP_FAILED, BACKUP_OVERDUE)),
          new Row(
              Set.of(SECOND_REPOSITORY_UNAVAILABLE),
              Scope.ANY,
              Set.of(SECOND_REPOSITORY_BEHIND, SECOND_REPOSITORY_UNRELIABLE)),
          new Row(
              Set.of(BACKUP_FAILED, BACKUP_IN_FUTURE, ARCHIVING_FAILED),
              Scope.ANY,
              Set.of(BACKUP_OVERDUE)));

  /** Whether the problem is part of a failure of the members, which is more urgent than others. */
  static boolean endangersFailover(Finding finding) {
    return finding.members().isEmpty()
        || finding.code().preventsPromotion()
        || Stream.of(SILENT, NETWORK, CANNOT_REPLICATE, STANDBY_FAULTS, Set.of(PASSWORDS_DIFFER))
            .anyMatch(codes -> codes.contains(finding.code()));
  }

  boolean explains(Finding cause, Finding effect) {
    // NoPrimary repeats a member's own problem, without a member, if it prevents every election.
    boolean isRepeated =
        cause.code() == effect.code() && effect.members().isEmpty() && !cause.members().isEmpty();
    return isRepeated
        || ROWS.stream()
            .filter(row -> row.causes().contains(cause.code()))
            .filter(row -> row.effects().contains(effect.code()))
            .anyMatch(row -> applies(row.scope(), cause, effect));
  }

  private boolean applies(Scope scope, Finding cause, Finding effect) {
    List<String> ends = Stream.concat(cause.members().stream(), cause.target().stream()).toList();
    String primary = status.recordedPrimary();
    return switch (scope) {
      case SAME_MEMBER -> !Collections.disjoint(cause.members(), effect.members());
      case WITHOUT_ADDRESS ->
          cause.target().isPresent() && applies(Scope.SAME_MEMBER, cause, effect);
      case FOREIGN_AUTHORITY ->
          cause.details().containsKey("authorities")
              && (cause.members().contains(status.answeredBy())
                  || applies(Scope.SAME_MEMBER, cause, effect));
      case SAME_LINK -> ends.containsAll(effect.members());
      case LINK_TO_PRIMARY -> ends.contains(primary) && ends.containsAll(effect.members());
      case TARGET -> effect.target().stream().anyMatch(cause.members()::contains);
      case POSTGRES_PORT -> cause.members().stream().anyMatch(it -> isPostgresPort(it, effect));
      case PRIMARY_WITHOUT_SERVER ->
          status
                  .member(primary)
                  .filter(it -> it.reachable() && it.role().equals("none"))
                  .isPresent()
              && (effect.code() != PORT_UNREACHABLE || isPostgresPort(primary, effect));
      case STOPPED_TARGET ->
          effect.target().stream().anyMatch(it -> cause.members().contains(it) && isDown(it));
      case RUNNING_TARGET ->
          cause.target().stream().anyMatch(it -> effect.members().contains(it) && !isDown(it));
      case PRIMARY -> cause.members().contains(primary);
      case FAILED_PRIMARY ->
          cause.members().contains(primary)
              && status
                  .member(primary)
                  .filter(row -> row.phaseCode() != PhaseCode.ACCEPTING_CLIENTS)
                  .isPresent();
      case STANDBY ->
          inSite(cause)
              .anyMatch(row -> row.postgresPort().isPresent() && !row.member().equals(primary));
      case SITE -> inSite(cause).findAny().isPresent();
      case OTHER_SITE -> inSite(cause).findAny().isEmpty();
      case ANY -> true;
    };
  }

  private boolean isPostgresPort(String member, Finding closed) {
    return closed.target().equals(Optional.of(member))
        && status.member(member).flatMap(MemberRow::postgresPort).stream()
            .anyMatch(closed::concernsOnlyPort);
  }

  /** A blocked port is the cause of a running member's silence, and not its consequence. */
  private boolean isDown(String member) {
    return status.member(member).filter(MemberRow::showsLife).isEmpty()
        && status.findings().stream()
            .noneMatch(it -> it.code() == LINK_BROKEN && it.members().contains(member));
  }

  private Stream<MemberRow> inSite(Finding finding) {
    return finding.members().stream()
        .flatMap(member -> status.member(member).stream())
        .filter(row -> !status.isRemote(row));
  }
}
