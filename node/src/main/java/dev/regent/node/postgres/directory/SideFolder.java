package dev.regent.node.postgres.directory;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.Mark;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;

/**
 * Manages two directories next to the data directory. {@code <data>.regent} is the workspace for
 * new and replaced data directories, which this class calls copies. {@code <data>.former} holds the
 * copy from before a major upgrade or a restore. Regent may delete anything in these two
 * directories.
 *
 * <p>The data directory is replaced only by renaming. A crash therefore leaves a complete old or
 * new copy, which {@link #restore} finds. If the data directory is a symbolic link, the link stays
 * as it is: its target is replaced, and both directories are next to that target.
 */
public final class SideFolder {
  /** How long an interrupted clone is kept while the member has a usable data directory. */
  private static final Duration CLONE_RETENTION = Duration.ofDays(1);

  /** The free disk space in bytes below which an interrupted clone is not kept. */
  private static final long FREE_BESIDE_CLONE = 1L << 30;

  /** The directory that is replaced. It is never a symbolic link. */
  public final Path data;

  private final Placement placement;
  private final Path own;

  /** The folder for a new database. */
  public final Path initdb;

  /** The folder for a clone. */
  public final Path clone;

  /** Says whether an interrupted clone can be continued. Only a clone's own files have it. */
  public final Mark cloneState;

  /** The list of a clone's files that are on disk, which is needed after a reboot. */
  public final Mark cloneFlushed;

  /** The file with what the comparison of the old directory needs to know about the clone. */
  public final Path cloneNotes;

  /** The folder for WAL that arrives during a clone, a rewind and the following start. */
  public final Path incomingWal;

  /** The folder for this member's log files during a rewind. */
  public final Path logs;

  /** The folder for the old directory that a clone replaces. */
  private final Path old;

  /**
   * The folder for a directory that was replaced while clients were waiting. It is never used
   * again, but its deletion is postponed to keep the outage short.
   */
  private final Path replaced;

  /** Whether the next call of {@link #clearOwn} keeps {@link #replaced} instead of deleting it. */
  private volatile boolean postponed;

  /** {@link #restore} renews this deadline before each start of PostgreSQL. */
  private final Deadline cloneExpiry = Deadline.after(CLONE_RETENTION);

  /**
   * The lock that is held while the data directory is moved, and while a replaced directory is
   * deleted. The two must not overlap, because the deletion reads the data directory to find out
   * which tablespace and WAL folders are still in use.
   */
  private final ReentrantLock moving = new ReentrantLock();

  /** The folder for a rewind. A copy that an interrupted rewind left there is never started. */
  public final Path rewind;

  /** Says to which primary the directory in {@link #rewind} is being rewound. */
  public final Mark rewindState;

  /**
   * The file that marks a clone as complete before the clone becomes the data directory. The file
   * is outside the clone's directory, because otherwise later clones of this member would copy it.
   */
  private final Path cloneComplete;

  /** The folder for the output of {@code pg_upgrade}, which hard-links the current data files. */
  public final Path upgrade;

  /**
   * The data directory from before a major upgrade or a restore. It is kept until the operator runs
   * that command with {@code --finish}.
   */
  public final Path former;

  /** The name of {@link #former} while it is being deleted. */
  private final Path deleting;

  /** The data directories that were set aside. */
  public final KeptCopies kept;

  /** The tablespaces of clones. */
  public final Tablespaces tablespaces;

  /** Computes the paths for a data directory, without creating anything. */
  public SideFolder(Path dataDirectory) {
    this.data = DataLocation.target(dataDirectory);
    this.placement = new Placement(dataDirectory);
    this.own = data.resolveSibling(data.getFileName() + ".regent");
    this.initdb = own.resolve("initdb");
    this.clone = own.resolve("clone");
    this.cloneState = new Mark(own, "clone.state");
    this.cloneFlushed = new Mark(own, "clone.flushed");
    this.cloneNotes = own.resolve("clone.notes");
    this.incomingWal = own.resolve("wal");
    this.logs = own.resolve("logs");
    this.old = own.resolve("old");
    this.replaced = own.resolve("replaced");
    this.rewind = own.resolve("rewind");
    this.rewindState = new Mark(own, "rewind.state");
    this.cloneComplete = own.resolve("clone.complete");
    this.upgrade = own.resolve("upgrade");
    this.former = data.resolveSibling(data.getFileName() + ".former");
    this.deleting = data.resolveSibling(former.getFileName() + ".deleting");
    this.kept = new KeptCopies(data);
    this.tablespaces = new Tablespaces(own.resolve("clone.tablespaces"));
  }

  boolean isDataAbsent() throws IOException {
    if (!Files.exists(data)) {
      return true;
    }
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(data)) {
      return !entries.iterator().hasNext();
    }
  }

  /** Deletes the remains of an earlier {@code initdb}. */
  public void clearInitdb() throws IOException {
    placement.require();
    createOwnFolder();
    Durable.deleteTree(initdb);
  }

  /** Deletes the remains of an earlier clone. */
  public void clearClone() throws IOException {
    keepFilesOfClone();
    tablespaces.clear(data);
    Durable.deleteTree(clone);
  }

  /**
   * Deletes the remains of earlier work, but keeps the data files of an interrupted clone, so that
   * the next attempt can compare them with the source.
   */
  public void keepFilesOfClone() throws IOException {
    createOwnFolder();
    cloneState.remove();
    cloneFlushed.remove();
    Durable.delete(cloneNotes);
    Durable.delete(cloneComplete);
    WalFolder.delete(clone, data);
    Durable.deleteTree(clone.resolve("pg_wal"));
  }

  /**
   * Returns the directory that a clone will replace: the data directory, or the directory that an
   * interrupted rewind left behind.
   */
  public Path older() {
    return VersionFile.existsIn(data) ? data : rewind;
  }

  /** The folder for the clone's WAL, if the old copy has its WAL on a separate disk. */
  public Optional<Path> walOf(Copy made) throws IOException {
    return WalFolder.of(made, List.of(data, rewind));
  }

  /** Deletes the remains of an earlier upgrade. */
  public void clearUpgrade() throws IOException {
    placement.require();
    createOwnFolder();
    Tablespaces.deleteWithCopy(upgrade, data);
  }

  /** Creates an empty folder for the files and sockets of {@code pg_upgrade}. */
  public Path createUpgradeFolder() throws IOException {
    return emptyFolder("pg_upgrade");
  }

  /**
   * Creates an empty folder for rehearsing an upgrade. The folder is not in {@code /tmp} for two
   * reasons: the rehearsal should use the same disk as the upgrade, and it runs scripts from this
   * folder, which containers forbid in {@code /tmp}.
   */
  public Path rehearsal() throws IOException {
    createOwnFolder();
    return emptyFolder("rehearsal");
  }

  private Path emptyFolder(String name) throws IOException {
    Path work = own.resolve(name);
    Durable.deleteTree(work);
    OwnerOnly.makeFolder(work);
    return work;
  }

  /**
   * Replaces the data directory with the upgraded copy. {@link #deleteReplaced} deletes the old
   * directory later.
   */
  public void adoptUpgrade() throws IOException {
    clearClone();
    Durable.rename(upgrade, clone);
    replaceBy(old);
    postpone();
  }

  /**
   * Replaces the data directory with the copy from before an upgrade. {@link #deleteReplaced}
   * deletes the upgraded directory later.
   */
  public void adoptFormer() throws IOException {
    if (!Files.exists(former)) {
      throw new IOException("the data from before the upgrade is missing: there is no " + former);
    }
    createOwnFolder();
    Tablespaces.deleteWithCopy(old, data);
    if (Files.exists(data)) {
      moveData(old);
    }
    Durable.rename(former, data);
    postpone();
  }

  private void postpone() throws IOException {
    if (Files.exists(old)) {
      moving.lock();
      try {
        Tablespaces.deleteWithCopy(replaced, data);
        Durable.rename(old, replaced);
        postponed = true;
      } finally {
        moving.unlock();
      }
    }
  }

  /**
   * Deletes the replaced directory whose deletion was postponed, unless another thread is already
   * deleting or moving directories. Also deletes an interrupted clone that is too old or cannot be
   * resumed, and prunes the directories that were set aside. Call this only while the local server
   * is running.
   */
  public void deleteReplaced() throws IOException {
    boolean expired = cloneExpiry.hasPassed();
    if (Files.isDirectory(clone) && !Files.exists(replaced) && (expired || !isCloneResumable())) {
      // Rename before deleting, so that a new clone attempt cannot find a half-deleted clone.
      cloneState.remove();
      Durable.rename(clone, replaced);
      tablespaces.clear(data);
    }
    if (Files.exists(replaced) && moving.tryLock()) {
      try {
        if (!isDataAbsent()) {
          Tablespaces.deleteWithCopy(replaced, data);
        }
      } finally {
        moving.unlock();
      }
    }
    kept.prune();
  }

  private void moveData(Path to) throws IOException {
    moving.lock();
    try {
      Durable.rename(data, to);
    } finally {
      moving.unlock();
    }
  }

  /**
   * Deletes the copy from before an upgrade or a restore. The copy is renamed first, because the
   * deletion can take minutes. Meanwhile a job could write to {@link #former}, and the next restore
   * could move the data directory there.
   */
  public void deleteFormer() throws IOException {
    if (Files.exists(former)) {
      completeDeletion();
      Durable.rename(former, deleting);
    }
    completeDeletion();
  }

  /** Completes a call of {@link #deleteFormer} that a crash interrupted. */
  public synchronized void completeDeletion() throws IOException {
    Tablespaces.deleteWithCopy(deleting, data);
  }

  private void createOwnFolder() throws IOException {
    if (!Files.isDirectory(own)) {
      OwnerOnly.makeFolder(own);
      Durable.syncFolder(data.resolveSibling(""));
    }
  }

  public void adoptInitdb() throws IOException {
    Durable.rename(initdb, data);
    clearOwn();
  }

  /**
   * Moves the data directory aside for a rewind, and returns its new path. It is moved back only
   * after a successful rewind.
   */
  public Path moveAsideForRewind() throws IOException {
    createOwnFolder();
    rewindState.remove();
    Durable.deleteTree(rewind);
    moveData(rewind);
    return rewind;
  }

  public void adoptRewound() throws IOException {
    Durable.rename(rewind, data);
    clearOwn();
  }

  /**
   * Replaces the data directory with the finished clone. The old directory is kept at least until
   * the clone has started (S16), unless it is itself a clone that has never started. If it has an
   * older major version or holds the database from before a restore, it is kept so that the upgrade
   * or restore can be rolled back. After a failed rewind, its remains are the old directory.
   *
   * @param reason why the old directory is set aside for longer
   */
  public void adoptClone(Optional<KeptCopies.Reason> reason)
      throws IOException, InterruptedException {
    Path place = reason.isPresent() ? old : placeOfReplaced();
    boolean isDoubtful = reason.flatMap(KeptCopies.Reason::doubt).isPresent();
    boolean hasRemains = Files.isDirectory(rewind) && isDataAbsent();
    if (hasRemains) {
      kept.keepRemainsOfRewind(rewind, reason);
    }
    boolean exists = !hasRemains && Files.exists(data) && (reason.isPresent() || !isDataAbsent());
    if (exists) {
      // Only a directory that its owner may write to can be moved to another parent.
      Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
    }
    boolean isKept = exists && place.equals(old) && (isDoubtful || !kept.awaitsClone());
    Path target = isKept ? kept.prepare(reason) : place;
    if (Files.exists(cloneNotes)) {
      kept.awaitComparison(cloneNotes);
    }
    replaceBy(target);
    clearOwn();
  }

  /**
   * Replaces the data directory with a restored database. The old directory is kept under the same
   * conditions as in {@link #adoptClone}.
   */
  public void adoptRestored(Path restored) throws IOException, InterruptedException {
    clearClone();
    Durable.rename(restored, clone);
    replaceBy(placeOfReplaced());
    postpone();
  }

  /** Returns the path to which the old data directory is moved when the clone replaces it. */
  private Path placeOfReplaced() throws IOException, InterruptedException {
    RestoreMark mark = new RestoreMark(clone);
    boolean isKept =
        mark.isSet() ? mark.keeps(data) : version(data) > 0 && version(data) < version(clone);
    return isKept ? former : old;
  }

  /** Moves the data directory to {@code place}, and the complete clone to the data directory. */
  private void replaceBy(Path place) throws IOException {
    Durable.write(cloneComplete, "");
    if (Files.exists(data)) {
      Tablespaces.deleteWithCopy(place, data);
      moveData(place);
    }
    Durable.rename(clone, data);
  }

  /** Returns the major version of a copy, or 0 if the copy does not exist. */
  private static int version(Path copy) {
    return VersionFile.findMajor(copy).orElse(0);
  }

  /** Completes or undoes a replacement that a crash interrupted, and deletes unfinished work. */
  public void restore() throws IOException {
    if (isDataAbsent() && Files.exists(cloneComplete) && Files.exists(clone)) {
      Durable.rename(clone, data);
    } else if (isDataAbsent() && Files.exists(old)) {
      Durable.rename(old, data);
    }
    undoUpgrade();
    cloneExpiry.renew();
    if (!isCloneResumable()) {
      clearOwn();
    }
  }

  /**
   * Whether an interrupted clone should be kept so that it can be resumed. A clone that has filled
   * the disk is not kept, because PostgreSQL could not start in the old data directory.
   *
   * <p>A clone copies {@code pg_control} last, so a folder that has this file and no {@link
   * #cloneState} may be the output of {@code pg_upgrade --link}. A clone must not write to those
   * files, because they are hard links to the files of the data directory.
   */
  private boolean isCloneResumable() throws IOException {
    return Files.isDirectory(clone)
        && (cloneState.isSet() || !Files.exists(clone.resolve(ControlFile.PATH)))
        && !Files.exists(cloneComplete)
        && Stream.concat(Stream.of(clone), tablespaces.listed().stream())
            .allMatch(folder -> folder.toFile().getUsableSpace() >= FREE_BESIDE_CLONE);
  }

  /**
   * Restores {@code pg_control}. {@code pg_upgrade --link} renames that file to keep the old server
   * from starting.
   */
  private void undoUpgrade() throws IOException {
    Path control = data.resolve(ControlFile.PATH);
    Path renamed = control.resolveSibling(control.getFileName() + ".old");
    if (!Files.exists(control) && Files.exists(renamed)) {
      Durable.rename(renamed, control);
    }
  }

  /**
   * Deletes unfinished work. Nothing is deleted while the data directory is missing, because the
   * remains of an interrupted rewind may be the only data (S13).
   *
   * <p>If the deletion of a replaced directory was postponed, the first call keeps that directory.
   * The second call deletes it, because a second call means that PostgreSQL failed to start,
   * possibly for lack of disk space.
   */
  private void clearOwn() throws IOException {
    if (Files.exists(own) && !isDataAbsent()) {
      clearClone();
      Tablespaces.deleteWithCopy(old, data);
      Tablespaces.deleteWithCopy(rewind, data);
      Tablespaces.deleteWithCopy(upgrade, data);
      Durable.deleteTree(initdb);
      if (postponed) {
        postponed = false;
        return;
      }
      moving.lock();
      try {
        Tablespaces.deleteWithCopy(replaced, data);
        for (Path each : Folders.list(own)) {
          if (!each.equals(incomingWal)) {
            Durable.deleteTree(each);
          }
        }
        deleteOwnIfEmpty();
      } finally {
        moving.unlock();
      }
    }
  }

  /** Deletes {@link #incomingWal}, which outlasts other unfinished work. */
  public void deleteIncomingWal() throws IOException {
    if (Files.exists(incomingWal)) {
      Durable.deleteTree(incomingWal);
      deleteOwnIfEmpty();
    }
  }

  private void deleteOwnIfEmpty() throws IOException {
    try {
      Durable.delete(own);
    } catch (DirectoryNotEmptyException e) {
      // The last work that ends deletes the folder.
    }
  }
}
