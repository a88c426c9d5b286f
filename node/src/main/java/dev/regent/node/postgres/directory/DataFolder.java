package dev.regent.node.postgres.directory;

import dev.regent.node.disk.FileModes;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.ServerVersion;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The data directory, the PostgreSQL binaries for it, and the workspace in which new data
 * directories are created.
 */
public final class DataFolder {
  /** How many bytes of WAL a slow disk can write in a second. */
  private static final int PADDING_BYTES_PER_SECOND = 64 << 20;

  public final Path data;

  /** The workspace in which new data directories are created and replaced ones are kept. */
  public final SideFolder side;

  public final MemberId me;
  private final InstalledVersions versions;
  private final Commands commands;

  public DataFolder(MemberId me, Path dataDirectory, InstalledVersions versions) {
    this.me = me;
    this.versions = versions;
    this.commands = versions.commands();
    this.data = dataDirectory;
    this.side = new SideFolder(data);
  }

  /**
   * Returns the major version of the database. Fails if the directory has no database, or if no
   * installed version of PostgreSQL can run the database.
   */
  public int checkVersion() throws IOException, InterruptedException {
    return checkVersion(data);
  }

  /**
   * Like {@link #checkVersion()}, but for a new directory that has not yet become the data
   * directory.
   */
  public int checkVersion(Path directory) throws IOException, InterruptedException {
    if (!Files.isRegularFile(directory.resolve(VersionFile.NAME))) {
      throw new PostgresException(
          directory
              + " is not empty and has no file PG_VERSION, so it is not a PostgreSQL data"
              + " directory: correct regent.postgres.data-directory, or move its contents away");
    }
    String version = VersionFile.text(directory);
    String installed = binariesVersion();
    int major = version.matches("\\d{1,9}") ? Integer.parseInt(version) : 0;
    if (major == 0 || versions.folder(major).isEmpty()) {
      throw new PostgresException(
          "%s is a database of PostgreSQL %s, but the binaries are version %s: install PostgreSQL %s too, restore a dump, or run pg_upgrade"
              .formatted(directory, version, majorOf(installed), version));
    }
    return major;
  }

  /** Fails before a clone if no installed version of PostgreSQL could run the cloned database. */
  public void requireBinaries(int major, MemberId source) throws IOException, InterruptedException {
    if (versions.folder(major).isEmpty()) {
      throw new PostgresException(
          "%s has a database of PostgreSQL %d, but the binaries are version %d: install PostgreSQL %2$d on this member"
              .formatted(source, major, binariesMajorVersion()));
    }
  }

  /**
   * Prepares a {@code pg_wal} that is a symbolic link for rewinds and clones. The server must be
   * stopped. A directory that Regent does not manage is not changed.
   */
  public void prepareWal() throws IOException {
    Optional<Copy> copy = copyFile().read();
    if (copy.isPresent()) {
      WalFolder.makeLinkAbsolute(side.data);
      WalFolder.leaveRootOfDisk(side.data, copy.get());
    }
  }

  /**
   * Restores the modes that PostgreSQL requires, for the data directory and two levels below it.
   * The files of databases are too many to check, so they are restored when PostgreSQL fails to
   * open them.
   */
  public void restoreModes() throws IOException {
    if (!Files.isDirectory(data)) {
      return;
    }
    Path real = data.toRealPath();
    if (!Files.isExecutable(real)) {
      FileModes.restore(real, 0); // Only then can the directory be identified.
    }
    if (Files.exists(real.resolve(CopyFile.NAME))) {
      FileModes.restrict(real);
      FileModes.restore(real, 2);
    }
  }

  /** Returns the major version of {@link #binariesVersion}. */
  public int binariesMajorVersion() throws IOException, InterruptedException {
    return majorOf(binariesVersion());
  }

  private static int majorOf(String version) {
    return new ServerVersion(version).major();
  }

  /**
   * Returns the version of the binaries that run this directory. Fails if Regent does not support
   * that major version.
   */
  public String binariesVersion() throws IOException, InterruptedException {
    ServerVersion found = ServerVersion.of(commands);
    if (!KnownVersions.include(found.major())) {
      throw new PostgresException(
          "PostgreSQL %s in %s cannot be used: this release of Regent supports PostgreSQL %s"
              .formatted(found, commands.folder(), KnownVersions.RANGE));
    }
    return found.text();
  }

  /**
   * Returns the extra time that a primary needs to shut down if it archives WAL. Such a primary
   * pads its last WAL segment to full size, and sends the whole segment to the standbys.
   */
  public Duration segmentPaddingTime() {
    try {
      return Duration.ofSeconds(ControlFile.of(data).segmentSize() / PADDING_BYTES_PER_SECOND);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Duration.ZERO;
    } catch (PostgresException e) {
      return Duration.ZERO;
    }
  }

  public CopyFile copyFile() {
    return new CopyFile(me, data);
  }

  /**
   * Gives a directory that was restored from a base backup a new copy id, because the backup still
   * contains the copy id of its source (S4). Must be called before the copy id is used.
   */
  public void renewRestored() throws IOException {
    if (BackupLabel.isIn(data) && copyFile().read().isPresent()) {
      // The file backup_label still exists, so no server has been started from this backup yet.
      copyFile().write(CopyFile.fresh(me));
    }
  }

  public boolean isAbsent() throws IOException {
    return side.isDataAbsent();
  }
}
