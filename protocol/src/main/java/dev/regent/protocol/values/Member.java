package dev.regent.protocol.values;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.Collections;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A member and how to reach it.
 *
 * @param host a permanent address, spelled identically on every member
 * @param port the port of the protocol between members
 * @param ringPort the gossip port
 * @param priority the preference in an election: of two standbys with equal WAL, the one with the
 *     higher priority is promoted
 * @param promotable whether it may join the in-sync set and therefore be promoted
 * @param leaving whether it is being removed, so that it loses its vote and commits no longer wait
 *     for it
 * @param site the member's site; empty in a cluster with a single site. Only members in the
 *     primary's site vote and confirm commits
 */
@RecordBuilder
public record Member(
    MemberId name,
    Role role,
    String host,
    int port,
    int ringPort,
    int postgresPort,
    int managementPort,
    int priority,
    boolean promotable,
    boolean leaving,
    String site)
    implements MemberBuilder.With {
  /** Fills in the site, which older versions do not send. */
  public Member {
    site = site == null ? "" : site;
  }

  /** Creates a member of a cluster with a single site. */
  public Member(
      MemberId name,
      Role role,
      String host,
      int port,
      int ringPort,
      int postgresPort,
      int managementPort,
      int priority,
      boolean promotable,
      boolean leaving) {
    this(
        name,
        role,
        host,
        port,
        ringPort,
        postgresPort,
        managementPort,
        priority,
        promotable,
        leaving,
        "");
  }

  /** The kind of a member. */
  public enum Role {
    /** A member with a PostgreSQL server. */
    DATA,
    /** A member that only votes. */
    ARBITER
  }

  /** The host as written before a port, with brackets around an IPv6 address. */
  public String hostInAddress() {
    return host.contains(":") && !host.startsWith("[") ? "[" + host + "]" : host;
  }

  /** Whether the other member has the same address and ports. */
  public boolean hasSameAddress(Member other) {
    return host.equals(other.host)
        && port == other.port
        && ringPort == other.ringPort
        && postgresPort == other.postgresPort
        && managementPort == other.managementPort;
  }

  /** Returns this member with the other's host and ports. */
  public Member withAddressOf(Member other) {
    return MemberBuilder.from(this)
        .host(other.host)
        .port(other.port)
        .ringPort(other.ringPort)
        .postgresPort(other.postgresPort)
        .managementPort(other.managementPort)
        .build();
  }

  /** Whether both members would use the same port of the same host. */
  public boolean sharesPortWith(Member other) {
    return host.equalsIgnoreCase(other.host) && !Collections.disjoint(ports(), other.ports());
  }

  private Set<Integer> ports() {
    Stream<Integer> postgres = role == Role.DATA ? Stream.of(postgresPort) : Stream.of();
    return Stream.concat(Stream.of(port, ringPort, managementPort), postgres)
        .collect(Collectors.toSet());
  }

  /** Returns this member with its site set to the given one. */
  public Member in(String place) {
    return withSite(place);
  }

  /** Returns this member marked as being removed. */
  public Member asLeaving() {
    return withLeaving(true);
  }
}
