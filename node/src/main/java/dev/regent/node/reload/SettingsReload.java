package dev.regent.node.reload;

import com.typesafe.config.Config;
import dev.regent.core.decision.state.Durations;
import dev.regent.core.decision.state.Event;
import dev.regent.core.decision.state.Rules;
import dev.regent.node.instance.api.PendingSetting;
import dev.regent.node.instance.api.Postgres;
import dev.regent.node.network.messaging.PendingReplies;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.OverriddenSettings;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.node.settings.SecretSettings;
import dev.regent.node.settings.Setting;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsInForce;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.messages.SettingChange;
import dev.regent.protocol.messages.SettingChange.Result;
import dev.regent.protocol.status.Finding;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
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
public final class SettingsReload {
  private static final Logger LOG = LoggerFactory.getLogger(SettingsReload.class);
  private static final String LEVEL = "replication.synchronous-commit";

  /** How often to retry enabling {@code remote_write} while other members are not ready for it. */
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  /** The longest pause between attempts to apply the cluster settings. */
  private static final Duration MAX_APPLY_DELAY = Duration.ofMinutes(1);

  public sealed interface Command {}

  /**
   * Reloads the configuration, and sends the result as the answer to the request {@code replyId}.
   */
  public record Read(long replyId) implements Command {}

  /** Applies the cluster settings to the files as they were last loaded. */
  public enum ApplyClusterSettings implements Command {
    NOW
  }

  /** Tests a new cluster setting. */
  public record Check(Request.CheckSetting request, Consumer<Answer> reply) implements Command {}

  /** Describes one setting, or all settings if the key is empty. */
  public record Describe(String key, Consumer<Answer> reply) implements Command {}

  private enum Start implements Command {
    NOW
  }

  private enum Retry implements Command {
    DUE
  }

  /**
   * The running member.
   *
   * @param settings the settings at startup
   * @param checkAddOns throws a {@link SettingsException} if an add-on rejects a configuration
   * @param onReload receives the settings of each successful reload
   */
  public record Target(
      NodeSettings settings,
      SettingsInForce inForce,
      Optional<Postgres> postgres,
      Optional<RemoteWriteSwitch> remoteWrite,
      Consumer<Config> checkAddOns,
      Consumer<NodeSettings> onReload,
      ActorRef<Event> coordinator) {}

  private final Target member;
  private final NodeSettings settings;
  private final SettingsInForce inForce;
  private final Optional<Postgres> postgres;
  private final ConfigurationSources sources;

  /**
   * The pause before the next attempt to apply the cluster settings. It grows with each failure.
   */
  private Duration applyDelay = RETRY_INTERVAL;

  /** Why the configured {@code synchronous_commit} level is not in effect yet; empty if it is. */
  private Optional<String> waitsFor = Optional.empty();

  private SettingsReload(Target member, ConfigurationSources sources) {
    this.member = member;
    this.settings = member.settings();
    this.inForce = member.inForce();
    this.postgres = member.postgres();
    this.sources = sources;
  }

  /**
   * Creates the actor. It blocks while it reloads, so it needs a dispatcher for blocking actors.
   */
  public static Behavior<Command> create(
      Target member, ConfigurationSources sources, PendingReplies replies) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers -> {
                  SettingsReload reload = new SettingsReload(member, sources);
                  context.getSelf().tell(Start.NOW);
                  // Apply the commit level at startup too, because it may have changed while the
                  // node was stopped.
                  context.getSelf().tell(Retry.DUE);
                  return Behaviors.receiveMessageWithSame(
                      command -> {
                        switch (command) {
                          case Read(long replyId) -> {
                            Answer answer =
                                reload.read(
                                    sources::onDisk, reload::readStrictly, Failures::describe);
                            context.getLog().info("configuration read again: {}", describe(answer));
                            replies.answer(replyId, answer);
                          }
                          case ApplyClusterSettings.NOW ->
                              reload
                                  .applyClusterSettings()
                                  .ifPresent(delay -> timers.startSingleTimer(command, delay));
                          case Check(Request.CheckSetting request, Consumer<Answer> reply) ->
                              reply.accept(reload.check(request));
                          case Describe(String key, Consumer<Answer> reply) ->
                              reply.accept(reload.describeSettings(key));
                          case Start.NOW -> sources.start();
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
            .map(it -> "%s (%s)".formatted(SecretSettings.shownKey(it.setting()), it.result()))
            .collect(Collectors.joining(", ", "[", "]"))
        : "refused, nothing has changed: "
            + (answer instanceof Answer.Declined declined ? declined.reason() : answer);
  }

  /**
   * Applies the cluster settings. Like a start, this tolerates warnings about the files.
   *
   * @return the pause before the next attempt; empty if the settings were applied
   */
  private Optional<Duration> applyClusterSettings() {
    // The doctor shows the reason for a failure without credentials.
    Answer answer =
        read(sources::loaded, SettingsReader::read, SettingsException::withoutQuotation);
    if (answer instanceof Answer.Declined declined) {
      sources.failed(declined.reason());
      Duration delay = applyDelay;
      applyDelay = Durations.min(delay.plus(delay), MAX_APPLY_DELAY);
      return Optional.of(delay);
    }
    LOG.info("cluster settings applied: {}", describe(answer));
    applyDelay = RETRY_INTERVAL;
    return Optional.empty();
  }

  private Answer check(Request.CheckSetting request) {
    return new SettingCheck(
            sources, postgres.map(server -> next -> server.settings().validate(reloadable(next))))
        .answer(request.key(), request.value());
  }

  private Answer describeSettings(String key) {
    SettingsDescription.Running running =
        new SettingsDescription.Running(
            inForce.now(),
            postgres.map(SettingsReload::pendingSettings).orElse(List.of()),
            waitsFor.map(reason -> Map.of(LEVEL, reason)).orElse(Map.of()),
            postgres.flatMap(it -> it.diagnostics().settingsProblem()).map(Finding::problem));
    try {
      return new Answer.SettingsDescribed(
          new SettingsDescription(settings, sources, running).of(key));
    } catch (SettingsException e) {
      return new Answer.Declined(String.valueOf(e.getMessage()), false);
    }
  }

  private static List<PendingSetting> pendingSettings(Postgres server) {
    try {
      return server.settings().pendingSettings().toCompletableFuture().join();
    } catch (CompletionException e) {
      return List.of(); // The status reports a server that does not answer.
    }
  }

  private static Optional<String> pendingUpdate(Postgres server) {
    try {
      return server
          .diagnostics()
          .pendingUpdate()
          .toCompletableFuture()
          .join()
          .map(it -> "%s is running, and %s is installed".formatted(it.running(), it.installed()));
    } catch (CompletionException e) {
      return Optional.empty(); // The doctor reports programs that cannot run.
    }
  }

  private NodeSettings readStrictly(Config config) {
    NodeSettings next = SettingsReader.readStrictly(config);
    if (postgres.isPresent()) {
      KnownSecrets.addFiles(settings.postgres().secrets());
    }
    member.checkAddOns().accept(config);
    return next;
  }

  private Answer read(
      Supplier<Config> source,
      Function<Config, NodeSettings> reader,
      Function<SettingsException, String> reason) {
    try {
      Config files = source.get();
      Config config = sources.combine(files, sources.clusterSettings());
      NodeSettings next = reader.apply(config);
      WrittenSettings file = WrittenSettings.of(config);
      Map<String, PendingSetting> pending = new HashMap<>();
      if (postgres.isPresent()) {
        apply(next, postgres.get())
            .forEach(each -> pending.put(SettingKeys.POSTGRES + each.name(), each));
        applyCommitLevel(next.postgres().synchronousCommit());
      }
      member.onReload().accept(next);
      Map<String, String> shared = postgres.isPresent() ? file.shared(true) : Map.of();
      List<SettingChange> changes = compare(file, pending);
      postgres
          .flatMap(SettingsReload::pendingUpdate)
          .ifPresent(
              versions ->
                  changes.add(
                      change("postgres.binaries", file, Result.NEEDS_POSTGRES_RESTART, versions)));
      for (String key : sources.overridden(files).keySet()) {
        if (postgres.isPresent() || !SettingKeys.isOfDataMembers(key)) {
          changes.add(change(key, file, Result.OVERRIDDEN, Overlay.ORIGIN));
        }
      }
      sources.applied(files);
      return new Answer.SettingsRead(changes, shared);
    } catch (SettingsException e) {
      return new Answer.Declined(reason.apply(e), false);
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
    List<PendingSetting> pending =
        server.settings().configure(reloadable(next.postgres())).toCompletableFuture().join();
    member
        .coordinator()
        .tell(
            new Event.CommitsChanged(
                new Rules.Commits(
                    next.replication().confirmations(),
                    PostgresSettings.isAsynchronous(next.postgres().synchronousCommit()),
                    settings.replication().maximumLag(),
                    next.replication().strict())));
    return pending;
  }

  /** Returns the settings at startup with those new values that a running server can take. */
  private PostgresSettings reloadable(PostgresSettings next) {
    return PostgresSettingsBuilder.from(settings.postgres())
        .synchronousCommit(next.synchronousCommit())
        .replayPatience(next.replayPatience())
        .analyzesAfterPromotion(next.analyzesAfterPromotion())
        .reindexesAfterAdoption(next.reindexesAfterAdoption())
        .clients(next.clients())
        .remote(next.remote())
        .timeouts(next.timeouts())
        .own(next.own())
        .build();
  }

  private void applyCommitLevel(String level) {
    Optional<String> before = waitsFor;
    waitsFor = member.remoteWrite().flatMap(it -> it.begin(level));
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
      boolean changeable = Setting.of(key).isReloadable();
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
                    ? change(
                        key,
                        file,
                        Result.NEEDS_POSTGRES_RESTART,
                        SecretSettings.shown(key, setting.value()))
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
    String value = SecretSettings.shown(key, file.value(key));
    return new SettingChange(settings.me().name(), key, value, result, reason);
  }
}
