package dev.regent.node.addon.backup.repository;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import java.io.File;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * A temporary directory on the database's disk. Its owner holds a file lock, so that the leftovers
 * of a killed process can be recognized and deleted.
 */
public final class Scratch implements AutoCloseable {
  private static final String PREFIX = "tmp-";
  private static final String LOCK = "lock";

  /**
   * The scratch directories that this process owns. Their lock files must not be opened again,
   * because closing any descriptor of a file releases the process's lock on that file.
   */
  private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

  public final Path path;
  private final FileChannel lock;

  /** Creates a directory in the given folder. */
  public Scratch(Path folder) throws IOException {
    this(folder, "");
  }

  /** Creates a directory that other processes can {@link #find} by its purpose. */
  public Scratch(Path folder, String purpose) throws IOException {
    String name = purpose + UUID.randomUUID().toString().substring(0, 8);
    path = folder.resolve(PREFIX + name);
    OWN.add(path);
    // Lock the directory under a temporary name. Under its final name, another process could
    // mistake the unlocked directory for an abandoned one and delete it.
    Path unlocked = folder.resolve("new-" + name);
    OwnerOnly.makeFolder(unlocked);
    lock = FileChannel.open(unlocked.resolve(LOCK), CREATE, WRITE);
    var unused = lock.lock();
    Files.move(unlocked, path);
  }

  /** Returns the directories with this purpose, including abandoned ones. */
  public static List<Path> find(Path folder, String purpose) {
    File[] found = folder.toFile().listFiles((parent, name) -> name.startsWith(PREFIX + purpose));
    return found == null ? List.of() : Stream.of(found).map(File::toPath).toList();
  }

  /** Deletes the directories whose owner has exited. */
  public static synchronized void deleteAbandoned(Path folder) throws IOException {
    for (Path each : Folders.list(folder, PREFIX + "*")) {
      if (!OWN.contains(each)) {
        deleteIfUnlocked(each);
      }
    }
  }

  private static void deleteIfUnlocked(Path directory) throws IOException {
    try (FileChannel channel = FileChannel.open(directory.resolve(LOCK), CREATE, WRITE)) {
      if (channel.tryLock() != null) {
        delete(directory);
      }
    } catch (NoSuchFileException e) {
      // Another process is deleting the directory.
    }
  }

  /** Deletes a directory tree, including the read-only directories that a recovery leaves. */
  public static void delete(Path directory) throws IOException {
    for (Path links : Set.of(directory.resolve("pg_tblspc"), directory.resolve("data/pg_tblspc"))) {
      var unused = links.toFile().setWritable(true);
    }
    Durable.deleteTree(directory);
  }

  @Override
  public void close() throws IOException {
    // An interrupted thread cannot sync directories, so the interrupt is postponed.
    boolean interrupted = Thread.interrupted();
    try (lock) {
      delete(path);
    } catch (NoSuchFileException | DirectoryNotEmptyException e) {
      // Another process found no lock file in the half-deleted directory, considered the directory
      // abandoned, and is deleting the rest.
    } finally {
      OWN.remove(path);
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
