package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.config.FormerConfiguration;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;

/**
 * Hard-links the files that {@code pg_upgrade} does not migrate into the new data directory:
 * configuration files, certificates and logs.
 */
final class OldFiles {
  /** Matches the files that are valid only in the old directory or are regenerated. */
  private static final Pattern LEFT_BEHIND =
      Pattern.compile(
          "postmaster\\..*|.*\\.signal|backup_label.*|tablespace_map.*|current_logfiles|.*\\.tmp"
              + "|regent\\.(?:copy|restored|promoting|started|adopt|fetched|conf|runtime\\.conf|replay\\.conf)");

  private OldFiles() {}

  /** Copies {@code postgresql.conf}, and links every other entry that the new directory lacks. */
  static void link(Path old, Path made) throws IOException {
    Files.copy(
        old.resolve(FormerConfiguration.MAIN),
        made.resolve(FormerConfiguration.MAIN),
        StandardCopyOption.REPLACE_EXISTING);
    for (Path entry : Folders.list(old)) {
      Path to = made.resolve(entry.toFile().getName());
      if (!LEFT_BEHIND.matcher(entry.toFile().getName()).matches()
          && !Files.exists(to, LinkOption.NOFOLLOW_LINKS)) {
        linkTree(entry, to);
      }
    }
  }

  private static void linkTree(Path from, Path to) throws IOException {
    if (!Files.isDirectory(from, LinkOption.NOFOLLOW_LINKS)) {
      Files.createLink(to, from);
      return;
    }
    OwnerOnly.makeFolder(to);
    Folders.forEach(from, entry -> linkTree(entry, to.resolve(entry.toFile().getName())));
  }
}
