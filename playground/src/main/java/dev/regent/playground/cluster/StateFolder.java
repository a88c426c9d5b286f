package dev.regent.playground.cluster;

import dev.regent.playground.machine.MachineException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The folder that holds all of this user's playgrounds (local clusters). It contains a numbered
 * folder for each playground, and the unpacked PostgreSQL that they share. A file lock ensures that
 * only one process at a time creates or deletes a playground.
 *
 * @param root the path of the folder
 */
public record StateFolder(Path root) {
  private static final String OWNER = "demo.lock";
  private static final String GATE = "lock";
  private static final String EMBEDDED = "postgresql-";

  /**
   * Permissions that let another account reach its own subfolder, but not list the other
   * subfolders.
   */
  private static final Set<PosixFilePermission> TRAVERSABLE =
      PosixFilePermissions.fromString("rwx--x--x");

  /**
   * Opens this user's folder, and creates it if it does not exist. Rejects a link, and a folder of
   * another user.
   */
  public static StateFolder open(Path temporary) {
    Path root = temporary.resolve("regent-demo-" + System.getProperty("user.name", ""));
    try {
      createTraversable(root);
    } catch (FileAlreadyExistsException e) {
      refuseUnlessOurs(root);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new StateFolder(root);
  }

  private static void refuseUnlessOurs(Path root) {
    try {
      Object me = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
      EnumSet<PosixFilePermission> others =
          EnumSet.of(PosixFilePermission.GROUP_WRITE, PosixFilePermission.OTHERS_WRITE);
      if (!Files.isDirectory(root, LinkOption.NOFOLLOW_LINKS)
          || !Files.getAttribute(root, "unix:uid", LinkOption.NOFOLLOW_LINKS).equals(me)
          || !Collections.disjoint(Files.getPosixFilePermissions(root), others)) {
        throw new MachineException(
            root + " is not private to this user: remove it, or set TMPDIR to another folder");
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the folder into which that version of the embedded PostgreSQL is unpacked. */
  public Path embeddedPostgres(String version) {
    return root.resolve(EMBEDDED + version);
  }

  /**
   * A playground's folder, locked while the owning process runs. The kernel releases the lock when
   * that process exits.
   *
   * @param folder a folder that the caller owns and that other users may traverse
   */
  public record Claim(Path folder, FileChannel channel) implements AutoCloseable {
    @Override
    public void close() {
      try {
        channel.close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  /** Creates and locks a new numbered folder. */
  public Claim create() {
    return withLock(
        () -> {
          try {
            int number = 1;
            while (Files.exists(
                root.resolve(Integer.toString(number)), LinkOption.NOFOLLOW_LINKS)) {
              number++;
            }
            Path folder = root.resolve(Integer.toString(number));
            createTraversable(folder);
            FileChannel channel = channel(folder.resolve(OWNER));
            channel.lock();
            return new Claim(folder, channel);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }

  private static void createTraversable(Path folder) throws IOException {
    Files.createDirectory(folder);
    Files.setPosixFilePermissions(folder, TRAVERSABLE); // Overrides the caller's umask.
  }

  /** All playgrounds, in order; other files are ignored. */
  public List<Path> all() {
    List<Path> found = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(root)) {
      for (Path entry : entries) {
        if (entry.getFileName().toString().matches("[1-9]\\d{0,8}")
            && Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)
            && Files.isRegularFile(entry.resolve(OWNER), LinkOption.NOFOLLOW_LINKS)) {
          found.add(entry);
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    found.sort(Comparator.comparing(path -> Integer.valueOf(path.getFileName().toString())));
    return found;
  }

  /**
   * Kills the playground's remaining processes and deletes it, unless its owner is still running.
   *
   * @return whether it was deleted
   */
  public boolean remove(Path playground) {
    return withLock(
        () -> {
          if (isInUse(playground)) {
            return false;
          }
          Leftovers.end(playground);
          delete(playground);
          return true;
        });
  }

  /** Deletes the unpacked PostgreSQL and the folder itself, when nothing else is left in it. */
  public boolean removeIfEmpty() {
    return withLock(
        () -> {
          if (!all().isEmpty()) {
            return false;
          }
          try (DirectoryStream<Path> unpacked = Files.newDirectoryStream(root, EMBEDDED + "*")) {
            unpacked.forEach(StateFolder::delete);
            Files.deleteIfExists(root.resolve(GATE));
            Files.delete(root);
            return true;
          } catch (IOException e) {
            return false; // The folder contains a file of another program.
          }
        });
  }

  /** Runs the work while holding the folder's inter-process lock. */
  public <T> T withLock(Supplier<T> work) {
    try (FileChannel gate = channel(root.resolve(GATE));
        FileLock lock = gate.lock()) {
      lock.acquiredBy();
      return work.get();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static FileChannel channel(Path file) throws IOException {
    return FileChannel.open(
        file, StandardOpenOption.CREATE, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
  }

  private static boolean isInUse(Path playground) {
    try (FileChannel channel = channel(playground.resolve(OWNER));
        FileLock lock = channel.tryLock()) {
      return lock == null;
    } catch (OverlappingFileLockException e) {
      return true; // This process itself has the lock.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Deletes a directory tree without following symbolic links. */
  private static void delete(Path tree) {
    try (Stream<Path> files = Files.walk(tree)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
