package dev.regent.protocol.status;

import static dev.regent.protocol.status.ClusterStatus.text;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * One member in the {@link ClusterStatus}. Of one that does not answer there is only what is
 * configured, recorded, or seen by the primary.
 *
 * @param address where the other members reach it
 * @param page where browsers find its page
 * @param site the place that it is in; empty where only one is configured
 * @param leaving whether it is being removed
 * @param nosync whether no commit is to wait for it, by its configuration
 * @param role {@code primary}, {@code standby}, {@code arbiter}, or {@code none} while undecided
 * @param silentMillis for how long it has not answered, as far as is known
 * @param lagBytes how much WAL it has yet to confirm, as the primary sees it
 * @param inSync whether its copy is recorded as one that has every acknowledged commit
 * @param unreachable the members that its gossip has lost
 * @param starts how often its node has started PostgreSQL
 * @param trouble the {@code findings} as one text
 * @param loss which commits are lost if it is promoted by force, while it hears no primary
 * @param replayDelayMillis how long after each commit it replays that, as configured
 * @param upstream from where it receives WAL, if not from the primary: a member, or {@code archive}
 * @param phaseCode the stable name of the {@code phase}
 * @param findings the problems that the member reports about itself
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
    List<Finding> findings) {

  /** Another version may leave out what this one knows. */
  public MemberRow {
    member = text(member);
    host = text(host);
    address = text(address);
    page = text(page);
    site = text(site);
    role = text(role);
    phase = text(phase);
    phaseCode = phaseCode == null ? LegacyText.phaseCode(phase) : phaseCode;
    trouble = trouble == null ? Optional.empty() : trouble;
    findings =
        findings == null || findings.isEmpty()
            ? LegacyText.findings(trouble.orElse(""))
            : List.copyOf(findings);
  }

  /** Whether clients get in. */
  public record Fence(String kind, boolean open, long movedMillisAgo, String note) {}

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

  /** Whether its PostgreSQL runs as the primary. */
  public boolean isPrimary() {
    return role.equals("primary");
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

  /** Whether its fence lets clients in. */
  public boolean admitsClients() {
    return fence.filter(Fence::open).isPresent();
  }
}
