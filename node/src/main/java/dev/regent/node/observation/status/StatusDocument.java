package dev.regent.node.observation.status;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.settings.FormerNames;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatus.SlotState;
import dev.regent.protocol.messages.MemberStatus.Standby;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.CopyRow;
import dev.regent.protocol.status.ClusterStatus.RecordedState;
import dev.regent.protocol.status.ClusterStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.LongerLease;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.MemberRowBuilder;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Combines the members' answers into the cluster's status. The row of an unreachable member
 * contains only what the configuration and the cluster state say about that member.
 */
public final class StatusDocument {
  private static final ObjectMapper JSON = PlainJson.mapper();

  private final Set<MemberId> members;
  private final List<MemberStatus> answers;
  private final Map<MemberId, Duration> silence;
  private final Map<MemberId, Port> ports;
  private final Links links;
  private final Optional<ClusterState> clusterState;

  private StatusDocument(Answers all, CurrentMembers current) {
    this.members = current.members();
    this.ports = all.ports();
    this.links = new Links(current.me(), all);
    this.answers = all.members();
    this.silence = all.silence();
    this.clusterState =
        answers.stream()
            .flatMap(answer -> answer.clusterState().stream())
            .max(ClusterState::compareTo);
  }

  /** The status as this member sees it. */
  public static ClusterStatus of(
      NodeSettings settings, CurrentMembers currentMembers, Answers answers) {
    StatusDocument document = new StatusDocument(answers, currentMembers);
    ClusterStatus status =
        new ClusterStatus(
            settings.cluster(),
            currentMembers.me().name(),
            document.longerLease().orElse(settings.timing().lease().toMillis()),
            document.clusterState.map(StatusDocument::recorded),
            shown(currentMembers).map(member -> document.row(settings, member)).toList(),
            List.of(),
            List.of(),
            document.backups(),
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return diagnosed(status);
  }

  /** Fills in the summary and the problems, which follow from the rest of the status. */
  static ClusterStatus diagnosed(ClusterStatus status) {
    Diagnosis diagnosis = new Diagnosis(status);
    List<Finding> findings = diagnosis.findings();
    return ClusterStatusBuilder.from(status)
        .summary(diagnosis.summary())
        .findings(findings)
        .backupSummary(BackupVerdict.of(status, findings))
        .waitingFor(new ClusterWait(status).find())
        .failoverMillis(diagnosis.failoverMillis())
        .build();
  }

  /** Returns the status as JSON, including the keys that earlier releases used. */
  public static ObjectNode json(ClusterStatus status) {
    ObjectNode document = JSON.valueToTree(status);
    FormerNames.STATUS.forEach((former, now) -> document.set(former, document.get(now)));
    return document;
  }

  /**
   * Returns all members. If this node is not a member, it is listed too, so that its row can show
   * the reason.
   */
  private static Stream<Member> shown(CurrentMembers currentMembers) {
    return Stream.concat(
        currentMembers.memberList().members().stream(),
        currentMembers.isMember()
            ? Stream.of()
            : currentMembers.member(currentMembers.me()).stream());
  }

  /**
   * Returns the status of the backup repository as the primary reports it. If the primary reports
   * none, uses the report of any other member.
   */
  private Optional<BackupStatus> backups() {
    return primary()
        .flatMap(MemberStatus::backups)
        .or(() -> answers.stream().flatMap(answer -> answer.backups().stream()).findFirst());
  }

  private Optional<Long> longerLease() {
    return primary().flatMap(MemberStatus::longerLease).map(LongerLease::millis);
  }

  private static RecordedState recorded(ClusterState clusterState) {
    return new RecordedState(
        clusterState.epoch().number(),
        clusterState.revision(),
        clusterState.primary().name(),
        clusterState.primaryCopy().map(Copy::id),
        clusterState.inSync().copies().stream()
            .map(copy -> new CopyRow(copy.member().name(), copy.id()))
            .toList(),
        clusterState.voters().members().stream().map(MemberId::name).toList(),
        clusterState.inSync().acks(),
        clusterState.systemId(),
        clusterState.timeline(),
        clusterState.paused(),
        clusterState.memberList().isPresent() ? "as recorded" : "as configured",
        clusterState.formerSystem().stream()
            .flatMap(former -> former.inSync().copies().stream())
            .map(copy -> copy.member().name())
            .toList(),
        clusterState.hasUnfinishedRestore());
  }

  private MemberRow row(NodeSettings settings, Member member) {
    MemberRowBuilder row =
        MemberRowBuilder.builder()
            .member(member.name().name())
            .host(member.host())
            .address(member.hostInAddress() + ":" + member.port())
            .managementPort(member.managementPort())
            .page(settings.management().page(member))
            .postgresPort(
                member.role() == Role.DATA ? Optional.of(member.postgresPort()) : Optional.empty())
            .site(member.site())
            .leaving(member.leaving())
            .cutOffFrom(links.cutOffFrom(member.name()))
            .nosync(member.role() == Role.DATA && !member.promotable())
            .lagBytes(
                asSeenByPrimary(member.name(), Standby::lagBytes).or(() -> behind(member.name())))
            .delayMicros(asSeenByPrimary(member.name(), Standby::delayMicros));
    return answerOf(member.name())
        .map(answer -> reachable(row, answer))
        .orElseGet(
            () ->
                row.role(member.role() == Role.ARBITER ? "arbiter" : "none")
                    .phase("no answer")
                    .phaseCode(PhaseCode.UNREACHABLE)
                    .portState(
                        Optional.ofNullable(ports.get(member.name()))
                            .map(port -> port.name().toLowerCase(Locale.ROOT)))
                    .silentMillis(
                        Optional.ofNullable(silence.get(member.name())).map(Duration::toMillis))
                    .inSync(recorded(member.name()).isPresent()))
        .build();
  }

  private MemberRowBuilder reachable(MemberRowBuilder row, MemberStatus answer) {
    boolean database = !answer.copy().isEmpty();
    if (answer.replayDelayMillis() > 0) {
      row.delayMicros(Optional.empty()); // The configured delay would distort this figure.
    }
    return row.reachable(true)
        .role(answer.role())
        .phase(answer.phase())
        .phaseCode(answer.phaseCode())
        .findings(
            answer.findings().stream()
                .map(finding -> finding.on(List.of(answer.member().name())))
                .toList())
        .ready(answer.ready())
        .epoch(Optional.of(answer.clusterState().map(known -> known.epoch().number()).orElse(0L)))
        .promise(Optional.of(answer.promise().number()))
        .timeline(database ? Optional.of(answer.timeline()) : Optional.empty())
        .lsn(database ? Optional.of(answer.lsn().toString()) : Optional.empty())
        .inSync(recorded(answer.member()).filter(answer.copy()::equals).isPresent())
        .leaseLeftMillis(Optional.of(answer.leaseLeftMillis()))
        .fence(
            Optional.of(
                new MemberRow.Fence(
                    answer.fence().kind(),
                    answer.fence().open(),
                    answer.fence().movedMillisAgo(),
                    answer.fence().note(),
                    answer.fence().holdsSessions())))
        .unreachable(Optional.of(unreachableFrom(answer)))
        .postgres(Optional.of(answer.postgres()))
        .synchronousCommit(Optional.of(answer.synchronousCommit()))
        .starts(Optional.of(answer.starts()))
        .copy(nonEmpty(answer.copy()))
        .lastBackup(nonEmpty(answer.lastBackup()))
        .slots(Optional.of(answer.slots().stream().map(this::slot).toList()))
        .trouble(nonEmpty(answer.trouble()))
        .nearMisses(answer.nearMisses())
        .savedWal(answer.savedWal())
        .cache(answer.cache())
        .longerLease(answer.longerLease())
        .manualFailover(answer.manualFailover())
        .waitingFor(answer.waitingFor())
        .replay(answer.replay())
        .loss(nonEmpty(answer.loss()))
        .replayDelayMillis(Optional.of(answer.replayDelayMillis()).filter(millis -> millis > 0))
        .upstream(nonEmpty(answer.upstream()));
  }

  /** Gossip also reports a removed member, until it has been removed from the ring too. */
  private List<String> unreachableFrom(MemberStatus answer) {
    return answer.unreachable().stream()
        .filter(members::contains)
        .sorted()
        .map(MemberId::name)
        .toList();
  }

  private MemberRow.Slot slot(MemberStatus.Slot slot) {
    return new MemberRow.Slot(
        slot.name(), nonEmpty(slot.reader()), slot.retainedBytes(), state(slot));
  }

  /**
   * Returns the slot's state for the status. A failover slot counts as surviving a failover only
   * once an in-sync standby reports a synchronized copy of the slot.
   */
  private String state(MemberStatus.Slot slot) {
    boolean copied =
        clusterState.stream()
            .flatMap(known -> known.inSync().copies().stream())
            .flatMap(copy -> answerOf(copy.member()).stream())
            .flatMap(standby -> standby.slots().stream())
            .anyMatch(it -> it.name().equals(slot.name()) && it.state() == SlotState.COPY);
    return switch (slot.state()) {
      case FAILOVER -> copied ? "survives" : "not-copied-yet";
      case LOCAL -> "local";
      case UNSUPPORTED -> "unsupported";
      case LOST -> "lost";
      case COPY -> "copy";
      case FORMER -> "former";
    };
  }

  /**
   * Returns a figure that the primary reports for this standby. If the standby has two replication
   * connections, the one that has confirmed more WAL is used.
   */
  private Optional<Long> asSeenByPrimary(MemberId member, Function<Standby, Long> what) {
    return primary().stream()
        .flatMap(primary -> primary.standbys().stream())
        .filter(standby -> standby.member().equals(member))
        .max(Comparator.comparing(Standby::confirmed))
        .map(what);
  }

  /** Returns the lag of a standby that receives WAL from another standby or from the archive. */
  private Optional<Long> behind(MemberId member) {
    return answerOf(member)
        .filter(answer -> !answer.upstream().isEmpty())
        .flatMap(
            standby ->
                primary().map(primary -> Math.max(0, primary.lsn().bytesAfter(standby.lsn()))));
  }

  /**
   * Returns the copy id (the id of a data directory) that the in-sync set lists for the member;
   * empty if the member is not in the set.
   */
  private Optional<String> recorded(MemberId member) {
    return clusterState.flatMap(known -> known.inSync().copyOf(member)).map(Copy::id);
  }

  private Optional<MemberStatus> primary() {
    return clusterState.flatMap(known -> answerOf(known.primary()));
  }

  private Optional<MemberStatus> answerOf(MemberId member) {
    return answers.stream().filter(answer -> answer.member().equals(member)).findFirst();
  }

  private static Optional<String> nonEmpty(String text) {
    return Optional.of(text).filter(it -> !it.isEmpty());
  }
}
