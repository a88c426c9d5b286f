package dev.regent.node.observation.status;

import static dev.regent.node.observation.status.Statuses.A;
import static dev.regent.node.observation.status.Statuses.P;
import static dev.regent.node.observation.status.Statuses.S;

import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.addresses.PathProbe.Port;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The cluster of {@link Statuses} with faults that began 90 seconds ago. */
public final class Incident {
  private static final Duration AGE = Duration.ofSeconds(90);

  private final Map<MemberId, MemberStatus> running = new TreeMap<>();
  private final Map<MemberId, Port> ports = new HashMap<>();
  private final Set<Set<MemberId>> cut = new HashSet<>();
  private ClusterState state = Statuses.CLUSTER_STATE;

  /** Creates a healthy cluster. */
  public Incident() {
    running.put(P, Statuses.primary(true));
    running.put(S, Statuses.standby(Statuses.COPY_OF_S));
    running.put(A, Statuses.arbiter());
    change(P, it -> it.phase("accepts clients").lastBackup(""));
  }

  /** The member answers no one, and a new connection to it has this result. */
  public Incident down(MemberId member, Port port) {
    running.remove(member);
    ports.put(member, port);
    return this;
  }

  /** No messages pass between the two members, and a new connection has this result. */
  public Incident cut(MemberId one, MemberId other, Port port) {
    cut.add(Set.of(one, other));
    ports.put(one, port);
    ports.put(other, port);
    return this;
  }

  /** The primary has removed the standby from the in-sync set. */
  public Incident withoutStandby() {
    state = ClusterStateBuilder.from(state).inSync(InSyncSet.EMPTY).build();
    change(P, it -> it.standbys(List.of()));
    return change(S, it -> it.ready(false));
  }

  /** The member is not ready, and is in this phase. */
  public Incident in(MemberId member, String role, PhaseCode code, String phase) {
    MemberStatus.Fence closed = new MemberStatus.Fence("nftables", false, 0, "", false);
    return change(
        member,
        it ->
            it.role(role)
                .phaseCode(code)
                .phase(phase)
                .ready(false)
                .leaseLeftMillis(0)
                .fence(closed));
  }

  /** The member reports this problem about itself. */
  public Incident reports(MemberId member, Finding finding) {
    running.computeIfPresent(member, (name, status) -> status.withFindings(List.of(finding)));
    return this;
  }

  /** The repository has a backup. */
  public Incident withBackups() {
    Optional<String> time = Optional.of("2026-12-20T15:04:05Z");
    BackupStatus backups =
        new BackupStatus(
            "restorable back to 2026-12-20 15:04:05+00",
            time,
            time,
            0,
            Optional.empty(),
            Optional.empty(),
            Optional.empty());
    return change(P, it -> it.backups(Optional.of(backups)).lastBackup(time.orElseThrow()));
  }

  public Incident change(MemberId member, Consumer<MemberStatusBuilder> change) {
    running.computeIfPresent(
        member,
        (name, status) -> {
          MemberStatusBuilder next = MemberStatusBuilder.from(status);
          change.accept(next);
          return next.build();
        });
    return this;
  }

  /** Returns the status that each running member reports. */
  public List<ClusterStatus> views() {
    return running.keySet().stream().map(this::seenBy).toList();
  }

  public ClusterStatus seenBy(MemberId me) {
    NodeSettings settings =
        SettingsReader.read(
            Statuses.config(7626)
                .withValue("regent.member", ConfigValueFactory.fromAnyRef(me.name())));
    Map<MemberId, Duration> silence = new HashMap<>();
    missedBy(me).forEach(member -> silence.put(member, AGE));
    List<MemberStatus> answers =
        running.keySet().stream().filter(it -> !silence.containsKey(it)).map(this::answer).toList();
    return StatusDocument.of(
        settings, Statuses.currentMembers(settings), new Answers(answers, silence, ports));
  }

  private MemberStatus answer(MemberId member) {
    Set<MemberId> missed = missedBy(member);
    Map<String, Long> heard = new HashMap<>();
    List.of(P, S, A)
        .forEach(it -> heard.put(it.name(), missed.contains(it) ? AGE.toMillis() : 500));
    return MemberStatusBuilder.from(Objects.requireNonNull(running.get(member)))
        .clusterState(Optional.of(state))
        .unreachable(missed)
        .heardMillisAgo(heard)
        .build();
  }

  private Set<MemberId> missedBy(MemberId me) {
    Set<MemberId> missed = new HashSet<>(Set.of(P, S, A));
    missed.removeIf(
        it -> it.equals(me) || (running.containsKey(it) && !cut.contains(Set.of(me, it))));
    return missed;
  }
}
