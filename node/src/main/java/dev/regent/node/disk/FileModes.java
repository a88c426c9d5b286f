package dev.regent.node.disk;

import static java.nio.file.attribute.PosixFilePermission.OWNER_EXECUTE;
import static java.nio.file.attribute.PosixFilePermission.OWNER_READ;
import static java.nio.file.attribute.PosixFilePermission.OWNER_WRITE;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Undoes a {@code chmod} that keeps the node or PostgreSQL from using their own files, and logs
 * each change. A mode that cannot be changed is left to the code that uses the file, which reports
 * it.
 */
public final class FileModes {
  private static final Logger LOG = LoggerFactory.getLogger(FileModes.class);

  /** The most that PostgreSQL permits for its data directory. */
  private static final Set<PosixFilePermission> PERMITTED =
      PosixFilePermissions.fromString("rwxr-x---");

  private FileModes() {}

  /**
   * Gives the owner access to a file, or to a directory and this many levels below it. Symbolic
   * links are not followed.
   *
   * @return whether a mode was changed
   */
  public static boolean restore(Path path, int depth) {
    try {
      PosixFileAttributes found =
          Files.readAttributes(path, PosixFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
      Set<PosixFilePermission> wanted = new HashSet<>(found.permissions());
      if (found.isRegularFile() || found.isDirectory()) {
        wanted.addAll(Set.of(OWNER_READ, OWNER_WRITE));
      }
      if (found.isDirectory()) {
        wanted.add(OWNER_EXECUTE);
      }
      AtomicBoolean changed = new AtomicBoolean(change(path, found.permissions(), wanted));
      if (found.isDirectory() && depth > 0) {
        Folders.forEach(path, entry -> changed.compareAndSet(false, restore(entry, depth - 1)));
      }
      return changed.get();
    } catch (IOException e) {
      LOG.debug("cannot restore the mode of {}", path, e);
      return false;
    }
  }

  /** Gives the owner access to a file below the root, and to the directories that lead to it. */
  public static void restorePath(Path root, Path file) {
    Path target = root.resolve(file).normalize();
    if (target.startsWith(root)) {
      Path reached = root;
      restore(reached, 0);
      for (Path name : root.relativize(target)) {
        reached = reached.resolve(name);
        restore(reached, 0);
      }
    }
  }

  /** Removes the permissions of the group and of others with which PostgreSQL does not start. */
  public static void restrict(Path data) {
    try {
      Set<PosixFilePermission> found = Files.getPosixFilePermissions(data);
      change(data, found, found.stream().filter(PERMITTED::contains).collect(Collectors.toSet()));
    } catch (IOException e) {
      LOG.debug("cannot restore the mode of {}", data, e);
    }
  }

  private static boolean change(
      Path path, Set<PosixFilePermission> found, Set<PosixFilePermission> wanted)
      throws IOException {
    if (found.equals(wanted)) {
      return false;
    }
    Files.setPosixFilePermissions(path, wanted);
    LOG.warn(
        "changed the mode of {} from {} to {}, because it could not be used otherwise",
        path,
        PosixFilePermissions.toString(found),
        PosixFilePermissions.toString(wanted));
    return true;
  }
}
