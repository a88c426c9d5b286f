package dev.regent.node.settings;

import dev.regent.node.runtime.LogLevel;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.Member.Role;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A member's complete, validated configuration.
 *
 * @param members every configured member, in order; the first data member creates the cluster
 * @param me this node's member
 * @param witnessDirectory the directory of the witness record, which must be on durable storage
 */
@RecordBuilder
public record NodeSettings(
    String cluster,
    List<Member> members,
    Member me,
    Replication replication,
    Timing timing,
    PostgresSettings postgres,
    Path witnessDirectory,
    Fence fence,
    Management management,
    Tls tls,
    Hooks hooks,
    Failover failover,
    Repair repair,
    LogLevel logLevel)
    implements NodeSettingsBuilder.With {

  public NodeSettings {
    members = List.copyOf(members);
  }

  /** Whether a failed primary is replaced automatically, or only by {@code regent failover}. */
  public enum Failover {
    AUTOMATIC,
    MANUAL
  }

  /** Whether a damaged member is repaired automatically, or only reported. */
  public enum Repair {
    AUTOMATIC,
    REPORT
  }

  /**
   * How commits are replicated.
   *
   * @param confirmations how many standbys must confirm each commit. If the in-sync set is smaller
   *     than this number, every in-sync standby must confirm the commit
   * @param maximumLag how many bytes a standby may lag
   * @param strict whether clients are blocked while no standby can confirm their commits
   */
  @RecordBuilder
  public record Replication(
      int confirmations,
      Duration dropAfter,
      Duration dropSlowAfter,
      Duration goneAfter,
      long maximumLag,
      Duration timeout,
      boolean strict) {}

  /**
   * The timeouts and intervals of the failover protocol.
   *
   * @param lease how long the primary may serve clients after an acknowledged heartbeat
   * @param adapts whether the primary may ask for a longer lease, because the operator has set none
   * @param hold how long established sessions are held after the lease has expired; zero if they
   *     are reset at once
   * @param downAfter how long a member may be unreachable before it is removed from the gossip ring
   * @param unresponsive how long PostgreSQL may fail to answer before it is killed
   */
  @RecordBuilder
  public record Timing(
      Duration heartbeatInterval,
      Duration lease,
      boolean adapts,
      Duration hold,
      Duration handover,
      Duration finalWalTimeout,
      Duration probeInterval,
      Duration downAfter,
      Duration witnessGone,
      Duration unresponsive) {

    /** Returns the network timeouts that follow from the lease and the hold time. */
    public ConnectionTimeouts connections() {
      return new ConnectionTimeouts(lease, hold);
    }
  }

  /**
   * Settings of the fence.
   *
   * @param nft the path or name of the {@code nft} program
   * @param virtualAddress the virtual IP that follows the primary
   */
  public record Fence(Kind kind, String nft, int primaryPort, Optional<String> virtualAddress) {
    /** The mechanism that blocks clients when the lease expires. */
    public enum Kind {
      /** The kernel's firewall. */
      NFTABLES,
      /** The guard, a second process that suspends and then kills PostgreSQL. */
      PROCESS
    }
  }

  /**
   * The hooks that the operator has configured.
   *
   * @param hooks a shell command or an HTTP URL for each kind of event
   */
  public record Hooks(Duration deadline, Map<String, String> hooks) {
    public Hooks {
      hooks = Map.copyOf(hooks);
    }
  }

  /**
   * Settings of the HTTP API, which serves the status, health checks and commands.
   *
   * @param healthPort an additional port for health checks; 0 for none
   * @param tokenFile the file with the token that authorizes operators
   * @param pages the {@code host:port} of each member's web UI, for browsers outside the members'
   *     network
   */
  public record Management(
      String host,
      int port,
      int healthPort,
      Path tokenFile,
      Reading reading,
      Map<MemberId, String> pages) {
    public Management {
      pages = Map.copyOf(pages);
    }

    /** Returns the {@code host:port} of the member's web UI. */
    public String page(Member member) {
      return pages.getOrDefault(
          member.name(), member.hostInAddress() + ":" + member.managementPort());
    }

    /** Who may read the status and the web UI. Health checks never need authentication. */
    public enum Reading {
      /** Reading needs no authentication. */
      OPEN,
      /** Reading needs the operator's token or certificate. */
      TOKEN
    }
  }

  /** Takes the timeouts that {@code regent reload} can change from {@code next}. */
  public NodeSettings withReloadedTimeouts(NodeSettings next) {
    return withTiming(
            TimingBuilder.from(timing)
                .heartbeatInterval(next.timing.heartbeatInterval())
                .lease(next.timing.lease())
                .adapts(next.timing.adapts())
                .hold(next.timing.hold())
                .witnessGone(next.timing.witnessGone())
                .build())
        .withReplication(
            ReplicationBuilder.from(replication)
                .dropAfter(next.replication.dropAfter())
                .dropSlowAfter(next.replication.dropSlowAfter())
                .build());
  }

  /** Returns the hash that marks messages as belonging to this cluster. */
  public ClusterHash hash() {
    return ClusterHash.of(cluster);
  }

  /** The configured members as a {@link MemberList}. */
  public MemberList memberList() {
    return new MemberList(members);
  }

  /** Returns all members except this one. */
  public List<Member> others() {
    return members.stream().filter(member -> !member.name().equals(me.name())).toList();
  }

  /** Returns the member that initializes the database of a new cluster. */
  public Member founder() {
    return members.stream().filter(member -> member.role() == Role.DATA).findFirst().orElseThrow();
  }

  public Member member(MemberId name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
  }
}
