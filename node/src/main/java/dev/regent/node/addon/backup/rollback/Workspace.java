package dev.regent.node.addon.backup.rollback;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Locks this member's {@link RestoreFolder}, so that only one command uses it at a time. */
final class Workspace implements AutoCloseable {
  final RestoreFolder folder;

  private final Path description;
  private final FileChannel lock;

  /** Locks the folder. Fails if another command has locked it. */
  Workspace(NodeSettings settings) throws IOException {
    folder = new RestoreFolder(settings.postgres().dataDirectory().toAbsolutePath().normalize());
    description = folder.root.resolve("restore.json");
    folder.create();
    lock = FileChannel.open(folder.root.resolve("lock"), CREATE, WRITE);
    if (lock.tryLock() == null) {
      lock.close();
      throw new BackupException(
          "another regent restore is running on this member: wait for it, or interrupt it");
    }
  }

  /**
   * Returns the description of this member's restore in progress. The description exists from the
   * end of WAL replay until the restore is complete or cancelled.
   */
  Optional<StagedRestore> staged() throws IOException {
    return Files.exists(description)
        ? Optional.of(PlainJson.mapper().readValue(description.toFile(), StagedRestore.class))
        : Optional.empty();
  }

  void record(StagedRestore staged) throws IOException {
    Durable.write(description, PlainJson.mapper().writeValueAsBytes(staged));
  }

  /** Kills the server that an interrupted command may have left running. */
  void stopLeftovers() throws IOException, InterruptedException {
    try {
      Processes.end(folder.work);
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      throw new BackupException(
          "cannot stop the server in %s: %s".formatted(folder.work, Failures.describe(e)), e);
    }
  }

  /** Deletes the restored database and its description. */
  void clear() throws IOException, InterruptedException {
    stopLeftovers();
    Durable.delete(description);
    folder.clear();
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
