package dev.regent.node.network.settings;

import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.MemberId;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Sends this member's cluster settings to the members that are not known to have them. A member
 * without cluster settings sends nothing. Thread-safe; no method blocks.
 */
public final class SettingsSpread {
  private static final Duration PERIOD = Duration.ofSeconds(10);

  private static final Duration DEADLINE = Duration.ofSeconds(2);

  /** All members are asked again after this many ticks, in case one has lost its file unnoticed. */
  private static final int TICKS_PER_ROUND = 30;

  private final SettingsReplica replica;
  private final Supplier<Set<MemberId>> others;
  private final Members members;
  private final Executor blocking;

  /** The settings with which each member last answered. */
  private final Map<MemberId, ClusterSettings> known = new ConcurrentHashMap<>();

  /**
   * The members that have not answered {@link #sendTo} since the last tick. A member of an earlier
   * version logs an error for each request, so it must not get one for each of its inquiries.
   */
  private final Set<MemberId> asked = ConcurrentHashMap.newKeySet();

  private int ticks;

  /** The executor must allow tasks that write to disk. */
  public SettingsSpread(
      SettingsReplica replica, Supplier<Set<MemberId>> others, Members members, Executor blocking) {
    this.replica = replica;
    this.others = others;
    this.members = members;
    this.blocking = blocking;
  }

  /**
   * Returns how often {@link #tick} must be called: hardly ever until there is a cluster setting.
   */
  public Duration period() {
    return replica.current().changes().isEmpty() ? Duration.ofDays(1) : PERIOD;
  }

  public synchronized void tick() {
    if (++ticks % TICKS_PER_ROUND == 0) {
      known.clear();
    }
    asked.clear();
    Set<MemberId> behind = new HashSet<>(others.get());
    behind.removeIf(member -> replica.current().equals(known.get(member)));
    behind.forEach(this::send);
  }

  /**
   * Sends the settings now. Call this for a member that may just have started, because it may have
   * missed a change or lost its file.
   */
  public void sendTo(MemberId member) {
    if (!replica.current().changes().isEmpty() && asked.add(member)) {
      send(member);
    }
  }

  private void send(MemberId member) {
    ClusterSettings own = replica.current();
    if (own.changes().isEmpty()) {
      return;
    }
    known.remove(member);
    var unused =
        members
            .ask(Set.of(member), new Request.ShareSettings(own.changes()), DEADLINE)
            .thenAcceptAsync(
                answers -> {
                  if (answers.get(member) instanceof Answer.SettingsStored stored) {
                    asked.remove(member);
                    known.put(member, new ClusterSettings(stored.settings()));
                    replica.merge(stored.settings());
                  }
                },
                blocking);
  }
}
