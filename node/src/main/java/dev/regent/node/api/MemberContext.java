package dev.regent.node.api;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Event;
import dev.regent.core.report.Change;
import dev.regent.node.core.coordinator.CurrentState;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.postgres.extension.ServerContext;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsInForce;
import dev.regent.protocol.status.ClusterStatus;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The parts of a member that an add-on may use. All of them are thread-safe.
 *
 * @param settings the settings at startup
 * @param inForce the current value of every setting, including changes by {@code regent reload}
 * @param timing the current timing, including changes by {@code regent reload}
 * @param configuration reads the configuration file again; blocks, and throws if it is invalid
 * @param state the member's current role and cluster state
 * @param server this member's PostgreSQL; empty on an arbiter
 * @param clusterStatus asks all members for their status
 * @param events passes an event to the failover policy
 * @param history adds an entry to the log and to the event history
 * @param isShared whether this member runs in a shared arbiter, together with the arbiters of other
 *     clusters
 */
public record MemberContext(
    NodeSettings settings,
    SettingsInForce inForce,
    Supplier<NodeSettings.Timing> timing,
    Supplier<Config> configuration,
    CurrentMembers members,
    CurrentState state,
    Optional<ServerContext> server,
    Supplier<CompletionStage<ClusterStatus>> clusterStatus,
    Consumer<Event> events,
    Consumer<Change> history,
    boolean isShared) {}
