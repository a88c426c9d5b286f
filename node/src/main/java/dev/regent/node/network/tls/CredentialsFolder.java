package dev.regent.node.network.tls;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.Tls;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The credentials in a member's TLS directory. They are reloaded when the files change. */
public final class CredentialsFolder {
  private static final Logger LOG = LoggerFactory.getLogger(CredentialsFolder.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);
  private static final Duration EXPIRY_WARNING = Duration.ofDays(30);

  private final Path folder;
  private final Runnable onReload;
  private final OncePerMinute<Path> logLimit = new OncePerMinute<>();
  private final AtomicBoolean checking = new AtomicBoolean();
  private final Deadline nextCheck;
  private volatile List<Object> read;
  private volatile Credentials current;

  private CredentialsFolder(Path folder, Path first, Runnable onReload)
      throws IOException, GeneralSecurityException {
    this.folder = folder;
    this.onReload = onReload;
    this.read = Credentials.versions(first);
    this.current = Credentials.read(first);
    this.nextCheck = Deadline.after(CHECK_INTERVAL);
  }

  /** Reads the credentials. Blocks. Throws if they cannot be used. */
  public static CredentialsFolder open(Path folder) throws IOException, GeneralSecurityException {
    return new CredentialsFolder(folder, folder, () -> {});
  }

  /** Opens the credentials of a starting member, and checks them. Returns empty if TLS is off. */
  public static Optional<CredentialsFolder> openForMember(NodeSettings settings)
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
    Tls tls = settings.tls();
    SpareCredentials.refresh(tls);
    Path inUse = SpareCredentials.folderInUse(tls);
    if (!inUse.equals(tls.folder())) {
      LOG.warn("the certificates in {} are damaged: using the copy in {}", tls.folder(), inUse);
    }
    CredentialsFolder credentials =
        new CredentialsFolder(tls.folder(), inUse, () -> SpareCredentials.refresh(tls));
    String host = settings.me().host();
    if (settings.me().role() == Role.DATA && !credentials.current().isFor(host)) {
      throw new CertificateException(
          ("%s is not valid for this member's host, %s, so standbys could not connect"
                  + " to it: create a new certificate with regent certificates")
              .formatted(Credentials.CERTIFICATE, host));
    }
    return Optional.of(credentials);
  }

  /**
   * Returns the credentials for a new connection without blocking. A background thread checks
   * whether the files have changed, so new files apply only to later connections.
   */
  public Credentials current() {
    if (nextCheck.hasPassed() && checking.compareAndSet(false, true)) {
      nextCheck.renew();
      Threads.virtual("certificates", this::reloadIfChanged);
    }
    return current;
  }

  /** Returns a warning if a certificate expires soon. The text changes every day. */
  public List<String> warnings() {
    return warnings(Instant.now());
  }

  List<String> warnings(Instant now) {
    Instant end = current().expire();
    long days = Duration.between(now, end).toDays();
    return days >= EXPIRY_WARNING.toDays()
        ? List.of()
        : List.of(
            ("the certificate in %s expires in %d days, on %s: replace it (regent"
                    + " certificates), because this member cannot connect to others after that")
                .formatted(folder, days, LocalDate.ofInstant(end, ZoneOffset.UTC)));
  }

  /** Reads the files again if they have changed. Blocks. */
  public synchronized void reloadIfChanged() {
    try {
      List<Object> versions = Credentials.versions(folder);
      if (!versions.equals(read)) {
        current = Credentials.read(folder);
        read = versions;
        onReload.run();
        LOG.info("new certificates from {} are in use", folder);
      }
    } catch (IOException | GeneralSecurityException e) {
      if (logLimit.tryAcquire(folder)) {
        // The operator may still be replacing the files, so the next check tries again.
        LOG.warn(
            "cannot load the certificates in {}: {}; still using the previous certificates",
            folder,
            Failures.describeRootCause(e));
      }
    } finally {
      checking.set(false);
    }
  }
}
