package dev.regent.node.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** File operations whose result is on disk when they return, so that it survives a crash. */
public final class Durable {
  private static final Disk LOCAL = new LocalDisk();

  private Durable() {}

  /**
   * Replaces a file with one that only its owner can read. A crash leaves either the complete old
   * file or the complete new one.
   */
  public static void write(Path file, String content) throws IOException {
    write(file, content.getBytes(StandardCharsets.UTF_8));
  }

  /** Replaces a file as {@link #write(Path, String)} does. */
  public static void write(Path file, byte[] content) throws IOException {
    write(LOCAL, file, content);
  }

  /**
   * Replaces a file on the given disk. After a failure the file has either the old content or the
   * new content, and the new content may not be durable.
   */
  public static void write(Disk disk, Path file, byte[] content) throws IOException {
    Path temporary = file.resolveSibling(file.getFileName() + ".tmp");
    disk.delete(temporary);
    try {
      try (Disk.Draft draft = disk.create(temporary)) {
        draft.write(content);
        draft.force();
      }
      disk.rename(temporary, file);
    } catch (IOException e) {
      discard(disk, temporary, e);
      throw e;
    }
    disk.force(folderOf(file));
  }

  /** Deletes a partial file after a failed write, to free its space. */
  private static void discard(Disk disk, Path temporary, IOException because) {
    try {
      disk.delete(temporary);
    } catch (IOException e) {
      because.addSuppressed(e);
    }
  }

  /** Creates a directory and syncs its parent, so that the directory itself survives a crash. */
  public static void createFolder(Disk disk, Path folder) throws IOException {
    disk.createFolder(folder);
    disk.force(folderOf(folder));
  }

  /** Renames within one file system, replacing a file or an empty directory. */
  public static void rename(Path from, Path to) throws IOException {
    LOCAL.rename(from, to);
    LOCAL.force(folderOf(to));
    if (!folderOf(from).equals(folderOf(to))) {
      LOCAL.force(folderOf(from));
    }
  }

  /** Renames a damaged file to the first free name of the form {@code NAME.damaged-N}. */
  public static Path setAside(Path file) throws IOException {
    for (int number = 1; ; number++) {
      Path aside = file.resolveSibling(file.getFileName() + ".damaged-" + number);
      if (!Files.exists(aside)) {
        rename(file, aside);
        return aside;
      }
    }
  }

  /** Deletes a file if it exists. */
  public static void delete(Path file) throws IOException {
    if (LOCAL.delete(file)) {
      LOCAL.force(folderOf(file));
    }
  }

  /** Deletes a directory and its contents, if it exists. Symbolic links are not followed. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    Files.walkFileTree(
        root,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            Files.deleteIfExists(file);
            return FileVisitResult.CONTINUE;
          }

          @Override
          public FileVisitResult postVisitDirectory(Path folder, @Nullable IOException failure)
              throws IOException {
            if (failure != null) {
              throw failure;
            }
            Files.deleteIfExists(folder);
            return FileVisitResult.CONTINUE;
          }
        });
    LOCAL.force(folderOf(root));
  }

  /** Forces a directory's entries to disk, so that new files in it survive a crash. */
  public static void syncFolder(Path folder) throws IOException {
    LOCAL.force(folder);
  }

  /** Forces a directory tree to disk. Use it for files that were written without this class. */
  public static void syncTree(Path root) throws IOException {
    walk(root, Durable::force);
    LOCAL.force(root);
    LOCAL.force(folderOf(root));
  }

  private static void force(Path entry) throws IOException {
    if (Files.isDirectory(entry)) {
      LOCAL.force(entry);
    } else if (!Files.isSymbolicLink(entry)) {
      syncFile(entry);
    }
  }

  /** Forces a file's contents to disk, but not its name. */
  public static void syncFile(Path file) throws IOException {
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.force(true);
    }
  }

  /** Returns the total size in bytes of all files in a directory tree. */
  public static long sizeOf(Path root) throws IOException {
    AtomicLong bytes = new AtomicLong();
    walk(root, entry -> bytes.addAndGet(Files.isRegularFile(entry) ? entry.toFile().length() : 0));
    return bytes.get();
  }

  /** Whether this process may read all {@link #contents} of a directory. */
  public static boolean isReadable(Path root) throws IOException {
    AtomicBoolean isReadable = new AtomicBoolean(true);
    walk(root, entry -> isReadable.compareAndSet(true, Files.isReadable(entry)));
    return isReadable.get();
  }

  /**
   * Lists everything below a directory, with each directory before its entries. The root may be a
   * symbolic link, as the data directory and {@code pg_wal} may be. Other links are not followed,
   * and the root's {@code lost+found} is skipped.
   */
  public static List<Path> contents(Path root) throws IOException {
    List<Path> all = new ArrayList<>();
    walk(root, all::add);
    Collections.sort(all);
    return all;
  }

  /** Visits the {@link #contents} in any order, without holding them in memory. */
  private static void walk(Path root, Folders.Visitor visitor) throws IOException {
    Folders.forEach(
        root.toRealPath(),
        top -> {
          if (!top.endsWith(Mounts.LOST_AND_FOUND)) {
            try (Stream<Path> paths = Files.walk(top)) {
              for (Iterator<Path> rest = paths.iterator(); rest.hasNext(); ) {
                visitor.visit(rest.next());
              }
            }
          }
        });
  }

  private static Path folderOf(Path file) {
    Path parent = file.toAbsolutePath().getParent();
    if (parent == null) {
      throw new IllegalArgumentException(file + " has no parent folder");
    }
    return parent;
  }
}
