package dev.regent.node.instance.server;

import dev.regent.node.certificates.Credentials;
import dev.regent.node.certificates.SpareCredentials;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes PostgreSQL load its certificate again when the files were replaced. Open connections are
 * not affected.
 */
public final class OwnCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(OwnCertificate.class);

  private final Supplier<PostgresSettings> settings;
  private final Postmaster postmaster;
  private volatile List<Object> loaded = List.of();

  public OwnCertificate(Supplier<PostgresSettings> settings, Postmaster postmaster) {
    this.settings = settings;
    this.postmaster = postmaster;
  }

  /**
   * Records the current version of the certificate files. Must be called before each start, because
   * the server loads the files when it starts.
   */
  public void noteVersion() {
    loaded = version();
  }

  /** Reloads the server's configuration if the files have changed. */
  public void keep() throws IOException, InterruptedException {
    // A server that was started with the spare copy loads the new files from there.
    Optional.of(settings.get().tls()).filter(Tls::enabled).ifPresent(SpareCredentials::refresh);
    List<Object> now = version();
    if (!now.equals(loaded)) {
      postmaster.reload();
      loaded = now;
      PostgresSettings current = settings.get();
      LOG.info(
          "PostgreSQL loads the new certificate in {}",
          current
              .clients()
              .certificate()
              .map(PostgresSettings.Certificate::file)
              .orElse(current.tls().folder()));
    }
  }

  /**
   * Identifies the current version of the files. Unreadable files count as unchanged: PostgreSQL
   * keeps the old certificate, and {@code regent doctor} reports the problem.
   */
  private List<Object> version() {
    PostgresSettings current = settings.get();
    try {
      Optional<PostgresSettings.Certificate> own = current.clients().certificate();
      if (own.isPresent()) {
        return List.of(version(own.get().file()), version(own.get().key()));
      }
      Tls tls = current.tls();
      return tls.enabled() && SpareCredentials.folderInUse(tls).equals(tls.folder())
          ? Credentials.versions(tls.folder())
          : loaded;
    } catch (IOException e) {
      return loaded;
    }
  }

  /**
   * Returns the file's inode, ctime and size, following symbolic links. The ctime also changes when
   * an operator corrects the file's owner or mode.
   */
  private static Object version(Path file) throws IOException {
    return Files.readAttributes(file, "unix:ino,ctime,size");
  }
}
