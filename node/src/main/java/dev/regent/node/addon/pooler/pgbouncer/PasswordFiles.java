package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.disk.Folders;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.SecretFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * The content of the operator's password files.
 *
 * @param byRole the usable passwords, in the order of the names
 * @param rejected why the other files cannot be used; empty if there are none
 */
record PasswordFiles(Map<String, String> byRole, String rejected) {
  /**
   * The directory may be a member's, whose own secrets are not passwords of applications. The name
   * of every such secret must match, here and in the service pooler-passwords of Compose.
   */
  private static final Pattern MEMBER_SECRETS =
      Pattern.compile("superuser|replicator|rewind|.*-(passphrase|key|secret|token|known-hosts)");

  /** Reads the files. A file that cannot be used affects only its own role. */
  static PasswordFiles read(Path folder) throws IOException {
    Map<String, String> all = new TreeMap<>();
    StringJoiner rejected = new StringJoiner("; ");
    for (Path file : Files.isDirectory(folder) ? sorted(folder) : List.<Path>of()) {
      String role = String.valueOf(file.getFileName());
      try {
        if (!MEMBER_SECRETS.matcher(role).matches() && !role.startsWith(".")) {
          all.put(role, password(role, file));
        }
      } catch (IOException e) {
        rejected.add(
            "the password file of the role %s is ignored: %s"
                .formatted(role, Failures.describe(e)));
      }
    }
    return new PasswordFiles(all, rejected.toString());
  }

  private static String password(String role, Path file) throws IOException {
    String password = SecretFile.text(file); // With auth_type = trust, it may be empty.
    if (password.lines().count() > 1) {
      throw SecretFile.notOneLine(file);
    }
    if (!AuthFile.canStore(role, password)) {
      throw new IOException(
          "the name or the content of %s is too long for PgBouncer, or has a control character"
              .formatted(file));
    }
    return password;
  }

  private static List<Path> sorted(Path folder) throws IOException {
    return Folders.list(folder).stream().filter(Files::isRegularFile).sorted().toList();
  }
}
