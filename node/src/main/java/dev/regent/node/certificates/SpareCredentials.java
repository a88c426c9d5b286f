package dev.regent.node.certificates;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.OncePerMinute;
import dev.regent.node.settings.Tls;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a copy of a member's last valid certificate files, and chooses it while the originals are
 * damaged. The node cannot repair the originals, because their directory is read-only for it.
 */
public final class SpareCredentials {
  private static final Logger LOG = LoggerFactory.getLogger(SpareCredentials.class);
  private static final OncePerMinute<Path> LOG_LIMIT = new OncePerMinute<>();

  /** The versions that have passed the check, which verifies a signature and is slow. */
  private static final Map<Path, List<Object>> VERIFIED = new ConcurrentHashMap<>();

  private SpareCredentials() {}

  /** Returns the configured directory, unless only the spare copy is usable. Reads the files. */
  public static Path folderInUse(Tls tls) {
    return isUsable(tls.folder()) || !isUsable(tls.spare()) ? tls.folder() : tls.spare();
  }

  /** Copies the configured files if they are valid. Only the node may call this, as their owner. */
  public static synchronized void refresh(Tls tls) {
    if (!isValid(tls.folder())) {
      return;
    }
    try {
      if (!isUsable(tls.spare()) || differs(tls)) {
        Files.createDirectories(tls.spare().resolveSibling(""));
        Durable.deleteTree(tls.spare());
        OwnerOnly.makeFolder(tls.spare());
        for (String file : Credentials.FILES) {
          Durable.write(tls.spare().resolve(file), Files.readAllBytes(tls.folder().resolve(file)));
        }
      }
    } catch (IOException e) {
      if (LOG_LIMIT.tryAcquire(tls.spare())) {
        LOG.warn("cannot copy the certificates to {}: {}", tls.spare(), Failures.describe(e));
      }
    }
  }

  private static boolean differs(Tls tls) throws IOException {
    for (String file : Credentials.FILES) {
      if (Files.mismatch(tls.folder().resolve(file), tls.spare().resolve(file)) >= 0) {
        return true;
      }
    }
    return false;
  }

  private static boolean isUsable(Path folder) {
    try {
      return isValid(folder) && Credentials.isKeyPrivate(folder);
    } catch (IOException e) {
      return false;
    }
  }

  private static boolean isValid(Path folder) {
    try {
      List<Object> versions = Credentials.versions(folder);
      if (!versions.equals(VERIFIED.get(folder))) {
        Credentials.read(folder);
        VERIFIED.put(folder, versions);
      }
      return true;
    } catch (IOException | GeneralSecurityException e) {
      return false;
    }
  }
}
