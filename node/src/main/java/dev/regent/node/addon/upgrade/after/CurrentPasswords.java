package dev.regent.node.addon.upgrade.after;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.roles.Passwords;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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
   * ROLE}.
   */
  private static final String ROLES = "regent.password-roles";

  /** Records those roles if this member keeps data for a rollback. */
  public void recordRoles() throws IOException {
    Path file = folder.data.resolve(ROLES);
    if (Files.isDirectory(folder.side.former) && !Files.exists(file)) {
      Durable.write(file, String.join("\n", passwords.matching()));
    }
  }

  /** Copies the record to the kept directory. Call this before a rollback moves it into place. */
  public void prepareRollback() throws IOException {
    Path file = folder.data.resolve(ROLES);
    if (Files.isDirectory(folder.side.former) && Files.exists(file)) {
      Durable.write(folder.side.former.resolve(ROLES), Files.readString(file));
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
