package dev.regent.node.consensus.witness;

import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.runtime.DiskThreads;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Stores the witness record in its own file, and writes it without blocking the caller (S2). */
public final class LocalRecord implements DurableRecord {
  private final Path folder;
  private final RecordFile file;

  /** Completes when the latest write has ended, whether or not it succeeded. */
  private CompletableFuture<Void> last = CompletableFuture.completedFuture(null);

  public LocalRecord(Path folder) {
    this.folder = folder;
    this.file = new RecordFile(new LocalDisk(), folder);
  }

  @Override
  public Path folder() {
    return folder;
  }

  @Override
  public synchronized Optional<WitnessRecord> read() {
    last.join();
    return file.read().map(this::requireComplete);
  }

  private WitnessRecord requireComplete(RecordFormat.Content found) {
    if (found.bookmark().isPresent()) {
      Bookmark bookmark = found.bookmark().get();
      throw file.incomplete(
          bookmark, "which is missing", new NoSuchFileException(bookmark.journal().toString()));
    }
    return found.record();
  }

  @Override
  public synchronized CompletableFuture<Void> write(WitnessRecord record) {
    CompletableFuture<Void> written =
        last.thenRunAsync(() -> file.write(record), task -> DiskThreads.after(Duration.ZERO, task));
    last = written.exceptionally(failure -> null);
    return written;
  }
}
