package dev.regent.node.observation.doctor.check;

import dev.regent.node.disk.Disk;
import dev.regent.node.disk.LocalDisk;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The local disk, with slow syncs. */
public final class SlowDisk implements Disk {
  private static final Duration DELAY = Duration.ofMillis(60);
  private final Disk disk = new LocalDisk();

  @Override
  public Draft create(Path file) throws IOException {
    Draft draft = disk.create(file);
    return new Draft() {
      @Override
      public void write(byte[] content) throws IOException {
        draft.write(content);
      }

      @Override
      public void force() {
        long end = System.nanoTime() + DELAY.toNanos();
        while (System.nanoTime() < end) {
          LockSupport.parkNanos(end - System.nanoTime());
        }
      }

      @Override
      public void close() throws IOException {
        draft.close();
      }
    };
  }

  @Override
  public byte[] read(Path file) throws IOException {
    return disk.read(file);
  }

  @Override
  public void createFolder(Path made) throws IOException {
    disk.createFolder(made);
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    disk.rename(from, to);
  }

  @Override
  public boolean delete(Path file) throws IOException {
    return disk.delete(file);
  }

  @Override
  public void force(Path forced) throws IOException {
    disk.force(forced);
  }
}
