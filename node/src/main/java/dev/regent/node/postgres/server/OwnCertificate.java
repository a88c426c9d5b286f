package dev.regent.node.postgres.server;

import dev.regent.node.network.tls.Credentials;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.settings.Tls;
import java.io.IOException;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes PostgreSQL load its certificate again when the files were replaced. Open connections are
 * not affected.
 */
public final class OwnCertificate {
  private static final Logger LOG = LoggerFactory.getLogger(OwnCertificate.class);

  private final Tls tls;
  private final Postmaster postmaster;
  private volatile List<Object> loaded = List.of();

  public OwnCertificate(Tls tls, Postmaster postmaster) {
    this.tls = tls;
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
    List<Object> now = version();
    if (!now.equals(loaded)) {
      postmaster.reload();
      loaded = now;
      LOG.info("PostgreSQL loads the new certificate in {}", tls.folder());
    }
  }

  /**
   * Identifies the current version of the files. Unreadable files count as unchanged: the node logs
   * a warning elsewhere and keeps the old certificate.
   */
  private List<Object> version() {
    try {
      return tls.enabled() ? Credentials.versions(tls.folder()) : List.of();
    } catch (IOException e) {
      return loaded;
    }
  }
}
