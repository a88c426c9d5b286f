package dev.regent.node.addon.upgrade.after;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a rollback from undoing a password rotation, which would lock out the applications and
 * admit the withdrawn passwords.
 */
public record CurrentPasswords(DataFolder folder, Passwords passwords) {
  private static final Logger LOG = LoggerFactory.getLogger(CurrentPasswords.class);

  /**
   * Lists the roles that get their passwords from the secrets directory, and not from {@code ALTER
   * ROLE}. The file is in the kept directory, because a rewind, a clone or a second restore
   * replaces the contents of the data directory.
   */
  private static final String RECORD = "regent.recorded-roles";

  /** The name of that file from a rollback until the next promotion. */
  private static final String ROLES = "regent.password-roles";

  /**
   * Records those roles if this member keeps data for a rollback. No role is ever removed, because
   * a role's password differs from its file during a rotation.
   */
  public void recordRoles() throws IOException {
    if (!Files.isDirectory(folder.side.former)) {
      return;
    }
    Path file = folder.side.former.resolve(RECORD);
    Set<String> roles = new TreeSet<>(Files.exists(file) ? Files.readAllLines(file) : List.of());
    if (!roles.containsAll(Passwords.ROLES) && roles.addAll(passwords.matching())) {
      Durable.write(file, String.join("\n", roles));
    }
  }

  /** Call this before a rollback moves the kept directory into place. */
  public void prepareRollback() throws IOException {
    Path file = folder.side.former.resolve(RECORD);
    if (Files.exists(file)) {
      Durable.rename(file, file.resolveSibling(ROLES));
    }
  }

  /** Gives the recorded roles their current passwords. Call this after each promotion. */
  public void apply(boolean isRollback) throws IOException {
    Path file = folder.data.resolve(ROLES);
    try {
      if (isRollback && Files.exists(file)) {
        passwords.apply(Files.readAllLines(file), false);
      }
    } catch (IOException | PostgresException e) {
      LOG.warn(
          "the rollback may have restored former passwords, so run regent passwords on this member: {}",
          e.getMessage());
    }
    Durable.delete(file);
  }
}
