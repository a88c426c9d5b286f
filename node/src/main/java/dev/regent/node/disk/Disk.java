package dev.regent.node.disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;

/**
 * Basic file operations. A power failure can undo any of them, fully or in part, until it has been
 * forced to disk. {@link Durable} combines them into crash-safe operations. All methods block.
 */
public interface Disk {

  /** Creates a file that only its owner can read. Fails if it exists. */
  Draft create(Path file) throws IOException;

  /** Reads a file. Throws {@link java.nio.file.NoSuchFileException} only if it does not exist. */
  byte[] read(Path file) throws IOException;

  /**
   * Creates a directory and any missing parents. Throws {@link java.nio.file.AccessDeniedException}
   * if this process cannot write to it.
   */
  void createFolder(Path folder) throws IOException;

  /** Atomically replaces a file or an empty directory. */
  void rename(Path from, Path to) throws IOException;

  /** Deletes a file. Returns false if it did not exist. */
  boolean delete(Path file) throws IOException;

  /** Forces a directory's entries to disk (fsync). */
  void force(Path folder) throws IOException;

  /** A file that is being written. */
  interface Draft extends Closeable {
    void write(byte[] content) throws IOException;

    /**
     * Forces the content to disk (fsync). Never retry after a failure: the kernel drops the pages
     * that it could not write, so a second call would succeed without writing them.
     */
    void force() throws IOException;
  }
}
