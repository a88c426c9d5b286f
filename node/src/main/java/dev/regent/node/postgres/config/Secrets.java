package dev.regent.node.postgres.config;

import dev.regent.node.disk.Durable;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.SecretFile;
import dev.regent.protocol.text.PasswordText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the roles' passwords from the secrets directory. The passwords of {@code replicator} and
 * {@code rewind} are also written to a libpq password file next to the data directory, and nowhere
 * else. Only the owner of that file can read it. If the secrets directory is lost, a running
 * cluster continues with the password file.
 */
public final class Secrets {
  private static final Logger LOG = LoggerFactory.getLogger(Secrets.class);

  private final Path folder;
  private final Path passwordFile;

  /** The roles whose unreadable password file has already been logged. */
  private final Set<String> missing = ConcurrentHashMap.newKeySet();

  public Secrets(Path folder, Path dataDirectory) {
    this.folder = folder;
    this.passwordFile = dataDirectory.resolveSibling(dataDirectory.getFileName() + ".passfile");
  }

  /** Whether the role has a password file. */
  public boolean has(String role) {
    return Files.exists(file(role));
  }

  /** Reads the password of a role. */
  public String password(String role) throws IOException {
    try {
      String password = SecretFile.line(file(role));
      missing.remove(role);
      return password;
    } catch (IOException e) {
      Optional<String> kept = kept(role);
      if (kept.isEmpty()) {
        throw e;
      }
      if (missing.add(role)) {
        LOG.warn("{}. The previous password stays in use: restore that file", e.getMessage());
      }
      KnownSecrets.add(kept.get());
      return kept.get();
    }
  }

  private Optional<String> kept(String role) throws IOException {
    if (!Files.exists(passwordFile)) {
      return Optional.empty();
    }
    String line = passwordLine(role, "");
    return Files.readString(passwordFile)
        .lines()
        .filter(each -> each.startsWith(line.strip()))
        .map(each -> each.substring(line.strip().length()).replaceAll("\\\\(.)", "$1"))
        .findFirst();
  }

  /**
   * Fails if the password in the file has a space before or after it. Clients would treat that
   * space as part of the password.
   */
  public void requireExact(String role) throws IOException {
    String password = password(role);
    Path file = file(role);
    if (password.indexOf('\u200B')
        >= 0) { // SASLprep implementations disagree about this character.
      throw new IOException(
          file
              + " contains a zero-width space (U+200B), so some clients could not log in: remove it, and run this again");
    }
    if (Files.exists(file)) {
      String line = Files.readString(file).lines().findFirst().orElse("");
      if (!PasswordText.withoutMark(line).equals(password)) {
        throw new IOException(
            file + " has a space before or after the password: remove it, and run this again");
      }
    }
  }

  /** The file with the superuser's password. */
  public Path superuserFile() {
    return file("superuser");
  }

  /**
   * Returns the password file for libpq, and rewrites it if a password has changed. Must be called
   * before each program that needs it, and regularly while a server streams.
   */
  public Path refreshPasswordFile() throws IOException {
    String lines =
        passwordLine("replicator", password("replicator"))
            + passwordLine("rewind", password("rewind"));
    if (!Files.exists(passwordFile) || !Files.readString(passwordFile).equals(lines)) {
      synchronized (Secrets.class) { // All threads that write the file use one temporary file.
        Durable.write(passwordFile, lines);
      }
    }
    return passwordFile;
  }

  private static String passwordLine(String role, String password) {
    String escaped = password.replace("\\", "\\\\").replace(":", "\\:");
    return "*:*:*:" + role + ":" + escaped + "\n";
  }

  private Path file(String role) {
    return folder.resolve(role);
  }

  /** The name of the file in the secrets directory that has a role's password. */
  public static String fileOf(String role) {
    return role.equals("postgres") ? "superuser" : role;
  }
}
