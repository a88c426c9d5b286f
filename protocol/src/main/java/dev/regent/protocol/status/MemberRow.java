package dev.regent.protocol.status;

import static dev.regent.protocol.status.ClusterStatus.text;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * One member in the {@link ClusterStatus}. For an unreachable member, the row has only the values
 * that come from the configuration, the cluster state or the primary.
 *
 * @param address where the other members reach it
 * @param page where browsers reach its web UI
 * @param site its site; empty if no sites are configured
 * @param leaving whether it is being removed
 * @param nosync whether it is configured never to be a synchronous standby
 * @param role {@code primary}, {@code standby}, {@code arbiter}, or {@code none} while undecided
 * @param silentMillis how long it has been unreachable, if known
 * @param lagBytes how much WAL it has not confirmed, as the primary sees it
 * @param inSync whether the cluster state lists it as a synchronous standby
 * @param portState what a new connection to an unreachable member found: {@code open}, {@code
 *     refused} or {@code unreachable}; empty until it has been tried
 * @param cutOffFrom the members that get no messages from it, although it is known to be running
 * @param unreachable the members that are unreachable according to its gossip
 * @param starts how many times its node has started PostgreSQL
 * @param trouble the {@code findings} as one text
 * @param loss which commits a forced promotion would lose; empty while it receives heartbeats
 * @param replayDelayMillis the configured apply delay of a delayed standby
 * @param upstream the source of its WAL if it is not the primary: a member, or {@code archive}
 * @param phaseCode the stable name of the {@code phase}
 * @param findings the problems that the member reports about itself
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
public record MemberRow(
    String member,
    String host,
    String address,
    int managementPort,
    String page,
    Optional<Integer> postgresPort,
    String site,
    boolean leaving,
    boolean nosync,
    String role,
    String phase,
    boolean reachable,
    boolean ready,
    Optional<Long> silentMillis,
    Optional<Long> epoch,
    Optional<Long> promise,
    Optional<Integer> timeline,
    Optional<String> lsn,
    Optional<Long> lagBytes,
    Optional<Long> delayMicros,
    boolean inSync,
    Optional<Long> leaseLeftMillis,
    Optional<Fence> fence,
    Optional<String> portState,
    List<String> cutOffFrom,
    Optional<List<String>> unreachable,
    Optional<String> postgres,
    Optional<String> synchronousCommit,
    Optional<Long> starts,
    Optional<String> copy,
    Optional<String> lastBackup,
    Optional<List<Slot>> slots,
    Optional<String> trouble,
    Optional<String> loss,
    Optional<Long> replayDelayMillis,
    Optional<String> upstream,
    PhaseCode phaseCode,
    List<Finding> findings,
    Optional<NearMisses> nearMisses,
    Optional<CacheStatus> cache,
    Optional<LongerLease> longerLease,
    boolean manualFailover,
    Optional<Wait> waitingFor,
    Optional<ReplayStatus> replay,
    List<SavedWalFolder> savedWal) {

  /** Fills in the fields that another version does not send. */
  public MemberRow {
    member = text(member);
    host = text(host);
    address = text(address);
    page = text(page);
    site = text(site);
    role = text(role);
    phase = text(phase);
    portState = portState == null ? Optional.empty() : portState;
    cutOffFrom = cutOffFrom == null ? List.of() : List.copyOf(cutOffFrom);
    phaseCode = phaseCode == null ? LegacyText.phaseCode(phase) : phaseCode;
    cache = cache == null ? Optional.empty() : cache;
    longerLease = longerLease == null ? Optional.empty() : longerLease;
    waitingFor = waitingFor == null ? Optional.empty() : waitingFor;
    replay = replay == null ? Optional.empty() : replay;
    savedWal = savedWal == null ? List.of() : List.copyOf(savedWal);
    nearMisses = nearMisses == null ? Optional.empty() : nearMisses;
    trouble = trouble == null ? Optional.empty() : trouble;
    findings =
        findings == null || findings.isEmpty()
            ? LegacyText.findings(trouble.orElse(""))
            : List.copyOf(findings);
  }

  /** The state of the member's fence, which is open while clients may write. */
  public record Fence(
      String kind, boolean open, long movedMillisAgo, String note, boolean holdsSessions) {}

  /** A logical replication slot. */
  public record Slot(String slot, Optional<String> reader, long retainedBytes, String state) {}

  /** Host and port, with the brackets that an IPv6 address needs. */
  public static String address(String host, int port) {
    return (host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host) + ":" + port;
  }

  /** Where its status can be queried. */
  public Optional<String> managementAddress() {
    return managementPort == 0 ? Optional.empty() : Optional.of(address(host, managementPort));
  }

  /** Where its clients connect, if it has a PostgreSQL. */
  public Optional<String> postgresAddress() {
    return postgresPort.map(port -> address(host, port));
  }

  /** Whether anything shows that its node is running, even if it does not answer this member. */
  public boolean showsLife() {
    return reachable || !cutOffFrom.isEmpty() || portState.equals(Optional.of("open"));
  }

  /** Whether it answers, and can write the record that each vote and its own election need. */
  public boolean canVote() {
    return reachable
        && !lacksRecord()
        && findings.stream().noneMatch(it -> it.code() == ProblemCode.WITNESS_WRITE_FAILED);
  }

  /** Whether it cannot rebuild its witness record. It then neither votes nor runs PostgreSQL. */
  public boolean lacksRecord() {
    return reachable
        && findings.stream().anyMatch(it -> it.code() == ProblemCode.WITNESS_RECORD_MISSING);
  }

  /** Whether its PostgreSQL runs as the primary. */
  public boolean isPrimary() {
    return role.equals("primary");
  }

  /** Describes the damage of this member's PostgreSQL, if it reports any. */
  public Optional<String> damage() {
    return findings.stream()
        .filter(it -> it.code() == ProblemCode.POSTGRES_DAMAGED)
        .map(Finding::problem)
        .findFirst();
  }

  /** Whether the member keeps data that may have commits that the primary lacks (S16). */
  public boolean keepsDivergedData() {
    return findings.stream().anyMatch(it -> it.code() == ProblemCode.DATA_DIVERGED);
  }

  /** The major version of its PostgreSQL; 0 if that is not known. */
  public int majorVersion() {
    return postgres()
        .filter(version -> version.matches("\\d{1,9}(\\D.*)?"))
        .map(version -> Integer.parseInt(version.replaceFirst("\\D.*", "")))
        .orElse(0);
  }

  /** Whether its PostgreSQL runs as a standby. */
  public boolean isStandby() {
    return role.equals("standby");
  }

  /** Whether its fence admits clients. */
  public boolean admitsClients() {
    return fence.filter(Fence::open).isPresent();
  }
}
