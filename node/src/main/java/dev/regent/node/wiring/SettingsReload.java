package dev.regent.node.wiring;

import com.typesafe.config.Config;
import dev.regent.node.core.decision.state.Event;
import dev.regent.node.core.decision.state.Rules;
import dev.regent.node.network.messaging.PendingReplies;
import dev.regent.node.network.messaging.ScatterGather;
import dev.regent.node.postgres.api.PendingSetting;
import dev.regent.node.postgres.api.Postgres;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.OverriddenSettings;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsInForce;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.SettingChange;
import dev.regent.protocol.messages.SettingChange.Result;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reloads the configuration and applies the settings that can change at run time. An invalid file
 * changes nothing.
 */
final class SettingsReload {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsReload.class);
  private static final String LEVEL = "replication.synchronous-commit";
  private static final String POSTGRES_PREFIX = "postgres.settings.";

  /** How often to retry enabling {@code remote_write} while other members are not ready for it. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /**
   * The settings that can change at run time, besides PostgreSQL's own ({@code postgres.settings}).
   */
  private static final Set<String> CHANGEABLE =
      Set.of(
          LEVEL,
          "replication.confirmations",
          "replication.strict",
          "timing.lease",
          "timing.hold",
          "timing.heartbeat-interval",
          "postgres.clients",
          "postgres.hba",
          "postgres.ident",
          "postgres.ssl-cert-file",
          "postgres.ssl-key-file",
          "replication.max-standby-delay",
          "management.former-operators");

  sealed interface Command {}

  /**
   * Reloads the configuration, and sends the result as the answer to the request {@code replyId}.
   */
  record Read(long replyId) implements Command {}

  private enum Retry implements Command {
    DUE
  }

  private final NodeSettings settings;
  private final Optional<Postgres> postgres;
  private final Optional<RemoteWrite> remoteWrite;
  private final ActorRef<Event> coordinator;
  private final SettingsInForce inForce;
  private final Predicate<String> reloadedByAddOn;
  private final Consumer<NodeSettings.Timing> setTiming;
  private final Supplier<Config> configuration;

  /** Why the configured {@code synchronous_commit} level is not in effect yet; empty if it is. */
  private Optional<String> waitsFor = Optional.empty();

  private SettingsReload(
      NodeContext node,
      Optional<Postgres> postgres,
      Predicate<String> reloadedByAddOn,
      Consumer<NodeSettings.Timing> setTiming,
      ActorRef<Event> coordinator,
      ActorRef<ScatterGather.Command> scatterGather,
      Supplier<CompletionStage<MemberStatus>> status) {
    this.settings = node.settings();
    this.remoteWrite =
        postgres.map(it -> new RemoteWrite(it, node.currentMembers(), scatterGather, status));
    this.inForce = node.inForce();
    this.configuration = node.services().configuration();
    this.postgres = postgres;
    this.reloadedByAddOn = reloadedByAddOn;
    this.setTiming = setTiming;
    this.coordinator = coordinator;
  }

  /**
   * Creates the actor. It blocks while it reloads, so it needs a dispatcher for blocking actors.
   */
  static Behavior<Command> create(
      NodeContext node,
      Optional<Postgres> postgres,
      Predicate<String> reloadedByAddOn,
      Consumer<NodeSettings.Timing> setTiming,
      ActorRef<Event> coordinator,
      ActorRef<ScatterGather.Command> scatterGather,
      Supplier<CompletionStage<MemberStatus>> status,
      PendingReplies replies) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  SettingsReload reload =
                      new SettingsReload(
                          node,
                          postgres,
                          reloadedByAddOn,
                          setTiming,
                          coordinator,
                          scatterGather,
                          status);
                  // Apply the commit level at startup too, because it may have changed while the
                  // node was stopped.
                  context.getSelf().tell(Retry.DUE);
                  return Behaviors.receiveMessageWithSame(
                      command -> {
                        switch (command) {
                          case Read(long replyId) -> {
                            Answer answer = reload.read();
                            context.getLog().info("configuration read again: {}", describe(answer));
                            replies.answer(replyId, answer);
                          }
                          case Retry.DUE ->
                              reload.applyCommitLevel(reload.inForce.now().value(LEVEL));
                        }
                        if (reload.waitsFor.isPresent()) {
                          timers.startSingleTimer(Retry.DUE, RETRY_INTERVAL);
                        }
                      });
                }));
  }

  /** Describes the result for the log. Values are left out, because some are secrets. */
  private static String describe(Answer answer) {
    return answer instanceof Answer.SettingsRead read
        ? read.changes().stream()
            .map(it -> "%s (%s)".formatted(it.setting(), it.result()))
            .collect(Collectors.joining(", ", "[", "]"))
        : "refused, nothing has changed: "
            + (answer instanceof Answer.Declined declined ? declined.reason() : answer);
  }

  private Answer read() {
    try {
      Config config = configuration.get();
      NodeSettings next = SettingsReader.readStrictly(config);
      WrittenSettings file = WrittenSettings.of(config);
      Map<String, PendingSetting> pending = new HashMap<>();
      if (postgres.isPresent()) {
        apply(next, postgres.get())
            .forEach(each -> pending.put(POSTGRES_PREFIX + each.name(), each));
        applyCommitLevel(next.postgres().synchronousCommit());
      }
      setTiming.accept(settings.timing().reloaded(next.timing()));
      Map<String, String> shared = postgres.isPresent() ? file.shared(true) : Map.of();
      return new Answer.SettingsRead(compare(file, pending), shared);
    } catch (SettingsException e) {
      return new Answer.Declined(String.valueOf(e.getMessage()), false);
    } catch (CompletionException e) {
      // The failed reload may have interrupted the switch to remote_write, so apply the previously
      // configured synchronous_commit level again.
      applyCommitLevel(inForce.now().value(LEVEL));
      return new Answer.Declined(Failures.describe(e), false);
    }
  }

  /**
   * Applies the settings to PostgreSQL, and then tells the coordinator. In the opposite order, the
   * coordinator could assume that commits wait for standbys before they really do.
   */
  private List<PendingSetting> apply(NodeSettings next, Postgres server) {
    PostgresSettings changed =
        PostgresSettingsBuilder.from(settings.postgres())
            .synchronousCommit(next.postgres().synchronousCommit())
            .clients(next.postgres().clients())
            .remote(next.postgres().remote())
            .timeouts(next.postgres().timeouts())
            .own(next.postgres().own())
            .build();
    List<PendingSetting> pending = server.configure(changed).toCompletableFuture().join();
    coordinator.tell(
        new Event.CommitsChanged(
            new Rules.Commits(
                next.replication().confirmations(),
                PostgresSettings.isAsynchronous(next.postgres().synchronousCommit()),
                settings.replication().maximumLag(),
                next.replication().strict())));
    return pending;
  }

  private void applyCommitLevel(String level) {
    Optional<String> before = waitsFor;
    waitsFor = remoteWrite.flatMap(it -> it.begin(level));
    if (!waitsFor.equals(before)) {
      LOG.info(
          "{} = {} {}", LEVEL, level, waitsFor.map("waits until "::concat).orElse("is in force"));
    }
  }

  private List<SettingChange> compare(WrittenSettings file, Map<String, PendingSetting> pending) {
    List<SettingChange> changes = new ArrayList<>();
    Map<String, String> used = new HashMap<>(inForce.now().values());
    for (String key : inForce.now().differing(file)) {
      boolean ofDatabase = key.startsWith("replication.") || key.startsWith("postgres.");
      boolean changeable =
          CHANGEABLE.contains(key)
              || reloadedByAddOn.test(key)
              || key.startsWith(POSTGRES_PREFIX)
              || key.startsWith(WrittenSettings.DELAY)
              || key.startsWith(WrittenSettings.UPSTREAM);
      if (postgres.isEmpty() && ofDatabase) {
        continue; // Arbiters do not use these settings.
      }
      if (changeable) {
        used.remove(key);
        Optional.ofNullable(file.values().get(key)).ifPresent(value -> used.put(key, value));
      }
      if (!pending.containsKey(key) && !(key.equals(LEVEL) && waitsFor.isPresent())) {
        changes.add(
            OverriddenSettings.by(key, file.value(key), settings.tls())
                .filter(by -> file.values().containsKey(key))
                .map(by -> change(key, file, Result.OVERRIDDEN, by))
                .orElseGet(
                    () ->
                        change(
                            key,
                            file,
                            changeable ? Result.IN_FORCE : Result.NEEDS_NODE_RESTART,
                            "")));
      }
    }
    pending.forEach(
        (key, setting) ->
            changes.add(
                setting.restart()
                    ? change(key, file, Result.NEEDS_POSTGRES_RESTART, setting.value())
                    : change(
                        key,
                        file,
                        Result.REFUSED,
                        "the setting cannot be lowered below %s".formatted(setting.value()))));
    waitsFor.ifPresent(reason -> changes.add(change(LEVEL, file, Result.WAITS, reason)));
    file.environment().forEach((key, by) -> changes.add(change(key, file, Result.OVERRIDDEN, by)));
    inForce.replaceBy(new WrittenSettings(used, file.environment()));
    return changes;
  }

  private SettingChange change(String key, WrittenSettings file, Result result, String reason) {
    return new SettingChange(settings.me().name(), key, file.value(key), result, reason);
  }
}
