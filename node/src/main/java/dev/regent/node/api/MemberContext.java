package dev.regent.node.api;

import com.typesafe.config.Config;
import dev.regent.core.report.Change;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A running member, as an add-on sees it. Thread-safe. A method blocks only if it says so. */
public interface MemberContext {
  /** Returns the settings at startup. */
  NodeSettings settings();

  /** Returns the current value of every setting. Each reload creates a new object. */
  WrittenSettings settingsInForce();

  /** Returns the current timing, including changes by {@code regent reload}. */
  NodeSettings.Timing timing();

  /** Reads the configuration file again. Blocks, and throws if it is invalid. */
  Config readConfiguration();

  /** Returns the current member list. */
  MemberList memberList();

  /** Returns this member's entry in the current member list. */
  Optional<Member> me();

  /** Returns the other members. */
  List<Member> others();

  /**
   * Returns this member's status, without the details that PostgreSQL and the add-ons contribute.
   */
  MemberStatus status();

  /** Asks all members for their status. */
  CompletionStage<ClusterStatus> clusterStatus();

  /** Whether this member is the primary and accepts clients. */
  boolean serves();

  /** Whether this member accepts clients and is not about to hand over. */
  boolean admitsPoolers();

  /** Whether the primary is upgrading PostgreSQL, as far as this member knows. */
  boolean isUpgrading();

  /**
   * Returns the cluster state that this member's forced promotion replaces, while that promotion
   * runs.
   */
  Optional<ClusterState> beforeForcedPromotion();

  /** Tells the failover logic whether a pooler has paused its clients. */
  void reportPooler(String name, boolean isPaused);

  /** Adds an event to this member's history and log. */
  void record(Change change);

  /** Reports the members whose firewalls block this port, even if nothing listens there. Blocks. */
  List<Finding> checkPort(List<Member> members, int port);

  /** Returns this member's PostgreSQL; empty on an arbiter. */
  Optional<ServerContext> server();

  /** Whether this member runs in a shared arbiter, together with the arbiters of other clusters. */
  boolean isShared();
}
