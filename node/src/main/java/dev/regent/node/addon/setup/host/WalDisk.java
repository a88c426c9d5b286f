package dev.regent.node.addon.setup.host;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;

/** The disk for a new database's WAL, and the limit for retained WAL that fits it. */
public record WalDisk(long totalBytes, long freeBytes) {
  private static final long DEFAULT_GIGABYTES = 2;

  /** Measures the disk on which the data directory is, or will be created. */
  public static WalDisk of(Host host) throws IOException {
    Path folder = host.path(Host.STATE).resolve("data");
    while (!Files.exists(folder)) {
      folder = folder.resolve("..").normalize();
    }
    FileStore disk = Files.getFileStore(folder);
    return new WalDisk(disk.getTotalSpace(), disk.getUsableSpace());
  }

  /** Returns the lines for the block {@code postgres}, or an empty text for a small disk. */
  public String settings() {
    // Other programs may already use most of the disk.
    long gigabytes = Math.min(totalBytes / 10, freeBytes / 4) >> 30;
    return gigabytes <= DEFAULT_GIGABYTES
        ? ""
        : """
        # The WAL that is retained for an absent member, sized for a disk of %d GB.
        settings.max_slot_wal_keep_size = %dGB
        """
            .formatted(totalBytes >> 30, gigabytes);
  }
}
