package dev.regent.node.wiring;

import dev.regent.node.jobs.JobHealth;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.network.tls.MemberTls;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsInForce;
import dev.regent.node.settings.WrittenSettings;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;

/**
 * The objects that all parts of a node share.
 *
 * @param settings the settings at startup
 * @param timing the current timing, including changes by {@code regent reload}
 * @param hooks the current hooks
 */
record NodeContext(
    NodeSettings settings,
    SettingsInForce inForce,
    AtomicReference<NodeSettings.Timing> timing,
    AtomicReference<NodeSettings.Hooks> hooks,
    CurrentMembers currentMembers,
    ActorSystems systems,
    Optional<CredentialsFolder> credentials,
    JobHealth jobs,
    ProcessServices services) {

  /** Returns the settings at startup with the current timing. */
  NodeSettings settingsWithCurrentTiming() {
    return settings.withTiming(Objects.requireNonNull(timing.get()));
  }

  NodeSettings.Hooks currentHooks() {
    return Objects.requireNonNull(hooks.get());
  }

  /**
   * Puts the hooks and the log level into effect. A shared process has one level for all members.
   */
  void observeWith(NodeSettings next) {
    hooks.set(next.hooks());
    if (!services.isShared()) {
      next.logLevel().apply();
    }
  }

  /** Reads the certificates. Blocks. Throws if they cannot be used. */
  static NodeContext of(NodeSettings settings, WrittenSettings written, ProcessServices services)
      throws IOException, GeneralSecurityException {
    CurrentMembers currentMembers = new CurrentMembers(settings.me(), settings.memberList());
    Optional<CredentialsFolder> credentials = CredentialsFolder.openForMember(settings);
    Optional<SSLEngineProvider> tls = Optional.empty();
    if (credentials.isPresent()) {
      tls =
          Optional.of(
              new MemberTls(credentials.get(), settings.me().name(), currentMembers::memberList));
    }
    return new NodeContext(
        settings,
        new SettingsInForce(written),
        new AtomicReference<>(settings.timing()),
        new AtomicReference<>(settings.hooks()),
        currentMembers,
        services.systems(settings.me(), tls),
        credentials,
        new JobHealth(),
        services);
  }
}
