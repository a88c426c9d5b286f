package dev.regent.node.postgres.directory;

import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The directory {@code <data>.restore}, in which {@code regent restore} prepares a database next to
 * the live data directory. The node itself only moves the finished database out of this directory.
 * Its cleanup never deletes an unfinished restore.
 */
public final class RestoreFolder {
  /** Whether this member is to create a new cluster from a restored backup. */
  public enum Founding {
    /** No restore was started for a new cluster, so a new cluster gets an empty database. */
    NONE,
    /** The restore is incomplete or unconfirmed, so the node must not create a cluster. */
    PENDING,
    /** The node creates the cluster from {@link #ready}. */
    CONFIRMED
  }

  private static final String CONFIRMED = "confirmed";

  private final Path dataDirectory;

  /** The target of the data directory, if that is a symbolic link. */
  private final Path data;

  private final Path founding;

  public final Path root;

  /** The data directory that is being restored. */
  public final Path work;

  /**
   * The tablespaces of the restored database. Each one is on the same disk as the corresponding
   * live tablespace.
   */
  private final Tablespaces tablespaces;

  /** The finished database. {@link #work} becomes this directory in one rename. */
  public final Path ready;

  /** Computes the paths for a data directory, without creating anything. */
  public RestoreFolder(Path dataDirectory) {
    this.dataDirectory = dataDirectory;
    this.data = DataLocation.target(dataDirectory);
    this.root = data.resolveSibling(data.getFileName() + ".restore");
    this.work = root.resolve("work");
    this.tablespaces = new Tablespaces(root.resolve("tablespaces.list"));
    this.ready = root.resolve("ready");
    this.founding = root.resolve("founding");
  }

  public void create() throws IOException {
    try {
      Files.createDirectories(dataDirectory.resolveSibling(""));
      OwnerOnly.makeFolder(root);
    } catch (IOException e) {
      new Placement(dataDirectory).require(); // This explains the usual causes.
      throw e;
    }
    Durable.syncFolder(data.resolveSibling(""));
  }

  public Founding founding() throws IOException {
    if (!Files.exists(founding)) {
      return Founding.NONE;
    }
    return Files.readString(founding).strip().equals(CONFIRMED) && Files.isDirectory(ready)
        ? Founding.CONFIRMED
        : Founding.PENDING;
  }

  public void founding(Founding next) throws IOException {
    switch (next) {
      case NONE -> Durable.delete(founding);
      case PENDING -> Durable.write(founding, "pending\n");
      case CONFIRMED -> Durable.write(founding, CONFIRMED + "\n");
    }
  }

  /**
   * Creates {@link #work} and a new folder in each tablespace.
   *
   * @param locations the paths of the tablespaces in the backup, by object identifier
   * @return the new folders, by object identifier
   */
  public Map<String, Path> begin(Map<String, Path> locations, Copy copy) throws IOException {
    new Placement(dataDirectory).require();
    OwnerOnly.makeFolder(work);
    return tablespaces.make(locations, copy);
  }

  /**
   * Replaces {@code pg_wal} of {@link #work} with an empty folder. If the live database has a
   * separate WAL disk, the new folder is created on that disk.
   */
  public void emptyWal(Copy copy) throws IOException {
    WalFolder.delete(work, data);
    Durable.deleteTree(work.resolve("pg_wal"));
    Optional<Path> separate = WalFolder.of(copy, List.of(data));
    if (separate.isPresent()) {
      WalFolder.link(work, separate.get());
    } else {
      OwnerOnly.makeFolder(work.resolve("pg_wal"));
    }
  }

  /** Deletes the restored database, whether or not it is finished. */
  public void clear() throws IOException {
    if (Files.exists(ready)) {
      // Rename before deleting, so that the node can never find a half-deleted database.
      Durable.rename(ready, work);
    }
    if (Files.exists(work)) {
      tablespaces.clear(data);
      WalFolder.delete(work, data);
      var unused = work.resolve(Tablespaces.FOLDER).toFile().setWritable(true);
      Durable.deleteTree(work);
    }
    // This deletes the list of tablespace folders, but not the folders. If there was no restored
    // directory to delete, the node has already made it the data directory, and the listed folders
    // are in use.
    tablespaces.forget();
  }
}
