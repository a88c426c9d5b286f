package dev.regent.node.wiring;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.jobs.JobHealth;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.network.tls.MemberTls;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsInForce;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.remote.artery.tcp.SSLEngineProvider;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The objects that all parts of a node share.
 *
 * @param settings the settings at startup
 * @param timing the current timing, including changes by {@code regent reload}
 */
record NodeContext(
    NodeSettings settings,
    SettingsInForce inForce,
    AtomicReference<NodeSettings.Timing> timing,
    CurrentMembers currentMembers,
    ActorSystems systems,
    Optional<CredentialsFolder> credentials,
    JobHealth jobs,
    ProcessServices services) {
  private static final Logger LOG = LoggerFactory.getLogger(NodeContext.class);

  /** Returns the settings at startup with the current timing. */
  NodeSettings settingsWithCurrentTiming() {
    return settings.withTiming(Objects.requireNonNull(timing.get()));
  }

  /** Reads the certificates. Blocks. Throws if they cannot be used. */
  static NodeContext of(NodeSettings settings, WrittenSettings written, ProcessServices services)
      throws IOException, GeneralSecurityException {
    CurrentMembers currentMembers = new CurrentMembers(settings.me(), settings.memberList());
    Optional<CredentialsFolder> credentials = credentials(settings);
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
        currentMembers,
        services.systems(settings.me(), tls),
        credentials,
        new JobHealth(),
        services);
  }

  private static Optional<CredentialsFolder> credentials(NodeSettings settings)
      throws IOException, GeneralSecurityException {
    if (!settings.tls().enabled()) {
      LOG.warn(
          "members communicate unencrypted, because regent.tls.enabled = false or"
              + " the directory {} does not exist: anyone who can reach their ports can"
              + " vote and stop the cluster. To enable encryption, stop all members and"
              + " create certificates with regent certificates",
          settings.tls().folder());
      return Optional.empty();
    }
    CredentialsFolder credentials = CredentialsFolder.open(settings.tls().folder());
    String host = settings.me().host();
    if (settings.me().role() == Role.DATA && !credentials.current().isFor(host)) {
      throw new CertificateException(
          ("%s is not valid for this member's host, %s, so standbys could not connect"
                  + " to it: create a new certificate with regent certificates")
              .formatted(Credentials.CERTIFICATE, host));
    }
    return Optional.of(credentials);
  }
}
