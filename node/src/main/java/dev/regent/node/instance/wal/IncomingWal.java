package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mark;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.WalSegment;
import java.io.IOException;
import java.nio.file.AtomicMoveNotSupportedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The folder into which {@code pg_receivewal} writes. That program continues after the newest file
 * in its folder, so it cannot write to {@code pg_wal}, which has recycled and incomplete segments.
 * The newest file always stays here, so the position survives a restart.
 */
public record IncomingWal(Path folder) {
  private static final String PARTIAL = ".partial";

  /** Orders segments as {@code pg_receivewal} does: by their number, then by their timeline. */
  private static final Comparator<String> ORDER =
      Comparator.<String, String>comparing(name -> name.substring(8, 24))
          .thenComparing(Comparator.naturalOrder());

  /** Empties the folder, so that the next receiver begins with this segment. */
  void beginWith(WalSegment first) throws IOException {
    Durable.deleteTree(folder);
    OwnerOnly.makeFolder(folder.resolveSibling(""));
    OwnerOnly.makeFolder(folder);
    Durable.write(folder.resolve(first.name() + PARTIAL), "");
    boot().set(CopyFile.boot());
  }

  private Mark boot() {
    return new Mark(folder, "boot");
  }

  /**
   * Delivers the segments that a killed node has left here, because the source may have removed
   * them. They must follow the directory's newest segment, and a reboot may have damaged them.
   */
  public void deliverBacklog(Path directory, WalSegment newest) throws IOException {
    String first = segments().min(ORDER).orElse("");
    boolean follows =
        first.equals(newest.name())
            || (first.equals(newest.next().name())
                && new ArchiveStatus(directory).isWhole(newest.name()));
    if (follows && boot().text().equals(Optional.of(CopyFile.boot()))) {
      deliverTo(directory);
    }
  }

  /** Empties incomplete segments, because a receiver rejects one that it was killed in creating. */
  void clearPartial() throws IOException {
    for (Path file : Folders.list(folder, "*" + PARTIAL)) {
      Files.write(file, new byte[0]);
    }
  }

  /** The name of the segment that is being received; empty if the folder has none. */
  Optional<String> newest() {
    return segments().max(ORDER).map(name -> name.substring(0, 24));
  }

  private Stream<String> segments() {
    return Folders.names(folder).filter(name -> name.matches("[0-9A-F]{24}(\\.partial)?"));
  }

  /**
   * Moves history files and complete segments into a data directory, in the order in which recovery
   * needs them.
   */
  void deliverTo(Path directory) throws IOException {
    List<String> segments = segments().toList().stream().sorted(ORDER).toList();
    for (Path history : Folders.list(folder, "*.history").stream().sorted().toList()) {
      move(history, directory);
    }
    for (String name : segments.subList(0, Math.max(0, segments.size() - 1))) {
      if (name.endsWith(PARTIAL)) {
        // The timeline ended in this segment, and the next timeline's first segment has its WAL.
        Files.deleteIfExists(folder.resolve(name));
      } else {
        move(folder.resolve(name), directory);
      }
    }
  }

  private static void move(Path file, Path directory) throws IOException {
    String name = file.toFile().getName();
    Path target = directory.resolve("pg_wal").resolve(name);
    OwnerOnly.makeFolder(target.resolveSibling("archive_status"));
    ArchiveStatus status = new ArchiveStatus(directory);
    boolean isNew = Files.notExists(target);
    if (isNew) {
      status.done(name); // After a kill, the next segment must be known to follow a whole one.
    }
    try {
      Durable.syncFile(file); // A server must not replay WAL that a power cut could remove.
      Durable.rename(file, target);
    } catch (AtomicMoveNotSupportedException separateDisk) {
      Path draft = target.resolveSibling("regent.incoming");
      Files.copy(file, draft, StandardCopyOption.REPLACE_EXISTING);
      Durable.syncFile(draft);
      Durable.rename(draft, target);
      Files.delete(file);
    }
    // The source is responsible for archiving the file. The marker also says that the file is
    // whole, so it must not be written while the target may be an earlier, incomplete copy.
    if (!isNew) {
      status.done(name);
    }
  }
}
