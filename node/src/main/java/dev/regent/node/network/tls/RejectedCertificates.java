package dev.regent.node.network.tls;

import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import java.security.cert.CertificateException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs which connections were rejected because of their certificate, and why. */
final class RejectedCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(RejectedCertificates.class);
  private static final int MAX_NAME_LENGTH = 64;

  private final OncePerMinute<String> logged = new OncePerMinute<>();

  void log(String name, CertificateException reason) {
    String printable = name.replaceAll("[^\\w .:-]", "?");
    String shown = printable.substring(0, Math.min(MAX_NAME_LENGTH, printable.length()));
    if (logged.tryAcquire(shown)) {
      LOG.warn(
          "rejected a connection with the certificate of {}: {}",
          shown,
          Failures.describeRootCause(reason));
    }
  }
}
