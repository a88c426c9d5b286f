package dev.regent.node.addon.backup.restore;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.repository.PgBackRest.Watchdog;
import dev.regent.node.disk.Bytes;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The file systems that hold a data directory and its tablespaces.
 *
 * @param disks each file system once, by one of the directories on it
 */
public record Disks(Map<Path, Disk> disks) {

  /** One file system. */
  @FunctionalInterface
  public interface Disk {
    long freeBytes() throws IOException;
  }

  /** Finds the file systems of these directories, which need not exist yet. */
  public static Disks of(Path dataDirectory, Collection<Path> tablespaces) throws IOException {
    Map<Path, Disk> disks = new LinkedHashMap<>();
    // Devices are compared, because two bind mounts of one file system are different FileStores.
    Set<Object> devices = new HashSet<>();
    for (Path directory : Stream.concat(Stream.of(dataDirectory), tablespaces.stream()).toList()) {
      Path existing = nearestExisting(directory.toAbsolutePath());
      if (devices.add(Files.getAttribute(existing, "unix:dev"))) {
        disks.put(existing, Files.getFileStore(existing)::getUsableSpace);
      }
    }
    return new Disks(disks);
  }

  private static Path nearestExisting(Path path) {
    Path parent = path.getParent();
    return Files.exists(path) || parent == null ? path : nearestExisting(parent);
  }

  /** Returns the size of a stopped database in bytes, including its tablespaces. */
  public static long usedBy(Path dataDirectory) throws IOException {
    try (Stream<Path> files = Files.walk(dataDirectory, FileVisitOption.FOLLOW_LINKS)) {
      return files.filter(Files::isRegularFile).mapToLong(file -> file.toFile().length()).sum();
    }
  }

  /** Returns the free space of all file systems together. */
  public long freeBytes() throws IOException {
    long free = 0;
    for (Disk disk : disks.values()) {
      free += disk.freeBytes();
    }
    return free;
  }

  /**
   * Fails unless the file systems together have this many bytes free. {@code pgbackrest info} does
   * not report the size of each tablespace, so only the {@link #watchdog} protects a single disk.
   */
  public void require(long needed) throws IOException {
    long free = freeBytes();
    if (free < needed) {
      throw new BackupException(
          Kind.ENVIRONMENT,
          ("the restore needs %s of disk space in %s, but only %s are free: free some space, or"
                  + " run the command on another member")
              .formatted(
                  Bytes.format(needed),
                  disks.keySet().stream().map(Path::toString).collect(Collectors.joining(" and ")),
                  Bytes.format(free)));
    }
  }

  /** Cancels a restore when any file system has fewer than {@code reserve} bytes free. */
  public Watchdog watchdog(long reserve) {
    return () -> {
      for (Map.Entry<Path, Disk> each : disks.entrySet()) {
        if (each.getValue().freeBytes() < reserve) {
          throw new BackupException(
              Kind.ENVIRONMENT,
              "the restore was canceled, because the disk of %s is almost full: free some space"
                  .formatted(each.getKey()));
        }
      }
    };
  }
}
