package dev.regent.node.addon.fleet.journal;

import dev.regent.core.voter.Records;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Creates witness records that depend on a journal. */
public final class Journals {
  private Journals() {}

  /** Writes the full record only to the journal, as a crash would leave it. */
  public static void keepInJournal(Path folder, Path journal) throws IOException {
    Disk disk = new LocalDisk();
    DiskScheduler atOnce =
        (delay, task) -> {
          if (delay.toSeconds() == 0) {
            task.run();
          }
        };
    JournaledRecord record =
        new JournaledRecord(
            disk, atOnce, folder, new Journal(new JournalFolder(disk, journal), atOnce).begin());
    Files.createDirectories(folder);
    record.write(Records.empty()).join();
    record.write(Records.full()).join();
  }
}
