package dev.regent.node.instance.inspection;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.StoredFormat;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.instance.wal.Replay;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.PromotionMark;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Determines what the data directory contains, from PostgreSQL's files and Regent's marker files.
 */
public final class Inspection {
  /** Names of the files that Regent keeps in a data directory. */
  private static final String OWN = "regent.*";

  private final DataFolder folder;
  private final Path data;

  public Inspection(DataFolder folder) {
    this.folder = folder;
    this.data = folder.data;
  }

  public DataDirectory inspect() throws IOException, InterruptedException {
    if (folder.isAbsent()) {
      return new RestoreFolder(data).founding() == RestoreFolder.Founding.PENDING
          ? new DataDirectory.Alien(
              "a restore from a backup was started on this member and is not complete, so the node"
                  + " does not create an empty cluster. Run the regent restore command again, or"
                  + " run regent restore --cancel to start without the backup")
          : new DataDirectory.Absent();
    }
    Optional<DataDirectory.Damaged> damaged = damage();
    if (damaged.isEmpty() && isRemnant()) {
      damaged = examine().filter(it -> it.systemId().isPresent());
    }
    if (damaged.isPresent()) {
      return damaged.get();
    }
    int version;
    try {
      version = folder.checkVersion();
    } catch (PostgresException e) {
      return new DataDirectory.Alien(String.valueOf(e.getMessage()));
    }
    try {
      ControlFile control = ControlFile.of(data);
      if (isToBeAdopted()) {
        return adoptable(control);
      }
      return new DataDirectory.Present(
          control.systemId(),
          version,
          folder.copyFile().read(),
          control.checkpoint().timeline(),
          new PromotionMark(data).read(),
          new Timelines(data).startLsns(control.timeline()));
    } catch (PostgresException | IllegalArgumentException e) {
      return new DataDirectory.Alien(data + " is not a readable data directory: " + e.getMessage());
    }
  }

  /**
   * Checks the files that identify a directory that Regent created. Runs no program, and also works
   * while the server runs. Returns empty for any other directory.
   */
  public Optional<DataDirectory.Damaged> damage() throws InterruptedException {
    return hasCopyId() || isConfiguredHere() ? examine() : Optional.empty();
  }

  private boolean isConfiguredHere() {
    return Configuration.isOf(folder.me, data) && !new AdoptionMark(data).isSet();
  }

  /**
   * Whether the top-level files have been deleted. No server can start here, but the system
   * identifier may still show whose directory it was.
   */
  private boolean isRemnant() {
    return Files.notExists(data.resolve(VersionFile.NAME)) && !new AdoptionMark(data).isSet();
  }

  private Optional<DataDirectory.Damaged> examine() throws InterruptedException {
    Optional<String> systemId = Optional.empty();
    try {
      ControlFile control = ControlFile.of(data);
      systemId = Optional.of(control.systemId());
      requireIntact(CopyFile.NAME, hasCopyId());
      requireIntact(
          VersionFile.NAME, VersionFile.findMajor(data).filter(it -> it >= 10).isPresent());
      var unused = new PromotionMark(data).read();
      var unusedToo = new Timelines(data).startLsns(control.timeline());
      return Optional.empty();
    } catch (IOException | PostgresException | IllegalArgumentException e) {
      String reason = "the data directory cannot be used: " + Failures.describe(e);
      return ProcessFailure.isShortage(reason)
          ? Optional.empty()
          : Optional.of(new DataDirectory.Damaged(reason, systemId));
    }
  }

  private boolean hasCopyId() {
    try {
      return folder.copyFile().read().isPresent();
    } catch (IOException e) {
      return false;
    }
  }

  private void requireIntact(String file, boolean intact) {
    if (!intact) {
      throw new PostgresException(data.resolve(file) + " is missing or damaged");
    }
  }

  private DataDirectory adoptable(ControlFile control) throws IOException {
    List<String> obstacles =
        isBegun() // An adoption in progress has already passed these checks.
            ? List.of()
            : AdoptionObstacles.obstacles(data, control);
    return obstacles.isEmpty()
        ? new DataDirectory.Adoptable(
            control.systemId(),
            AdoptionObstacles.isForAStandby(data),
            new Timelines(data).startLsns(control.timeline()))
        : new DataDirectory.Alien(
            "%s is marked for adoption, but cannot be adopted: %s. Nothing was changed"
                .formatted(data, String.join("; ", obstacles)));
  }

  /** Whether the directory is marked for adoption, but not adopted yet. */
  public boolean isToBeAdopted() throws IOException {
    return new AdoptionMark(data).isSet() && folder.copyFile().read().isEmpty();
  }

  /**
   * Whether the adoption has begun. The saved original configuration does not prove that in a base
   * backup, because the backup may have copied it from a directory that was adopted earlier.
   */
  public boolean isBegun() {
    return Replay.isIn(data) || (new FormerConfiguration(data).isKept() && !BackupLabel.isIn(data));
  }

  /**
   * Whether Regent may control a server that runs in the directory. That is the case if Regent
   * created the directory or began to adopt it, or if the directory is missing or empty.
   */
  public boolean isOwn() throws IOException {
    return folder.isAbsent() || hasCopyId() || isBegun() || isConfiguredHere();
  }

  /**
   * Fails if a server runs in a directory that does not belong to Regent, or if a later version of
   * Regent left files that this one cannot read.
   */
  public void refuseForeignServer() throws IOException {
    folder.restoreModes();
    StoredFormat.verify(List.of(FormerConfiguration.ownFile(data)));
    StoredFormat.verify(ownFiles());
    if (!isOwn() && Processes.any(data)) {
      throw new PostgresException(
          ("a PostgreSQL that Regent did not start is running in %s. Nothing was changed: stop it, "
                  + "or give this member another data directory")
              .formatted(data));
    }
  }

  private List<Path> ownFiles() throws IOException {
    if (!Files.isDirectory(data)) {
      return List.of();
    }
    return Folders.list(data, OWN).stream().filter(Files::isRegularFile).toList();
  }

  /** Returns the database in the directory. Fails if there is none that this node may use. */
  public DataDirectory.Present present() throws IOException, InterruptedException {
    return switch (inspect()) {
      case DataDirectory.Present present -> present;
      case DataDirectory.Adoptable adoptable ->
          throw new PostgresException(data + " is marked for adoption, and not adopted yet");
      case DataDirectory.Absent absent -> throw new PostgresException("no database in " + data);
      case DataDirectory.Alien alien -> throw new PostgresException(alien.reason());
      case DataDirectory.Damaged damaged -> throw new PostgresException(damaged.reason());
    };
  }
}
