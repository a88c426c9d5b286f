package dev.regent.node.instance.server;

import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.Ownership;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.UUID;

/**
 * The trigger file, with which an operator requests a promotion. Its directory may be
 * world-writable, so only a regular file owned by this user counts. The file is renamed to a unique
 * name before it is checked, so that another user cannot replace it between the check and the
 * deletion.
 */
public record TriggerFile(Path file) {
  /**
   * Marks a file that this process has written during a promotion, as opposed to an operator's
   * request.
   */
  private static final String OWN_MARKER = " in process " + ProcessHandle.current().pid() + "\n";

  /** Writes the file, and replaces an existing one. */
  void write(String text) throws IOException {
    Path temporary = unique();
    try {
      try (FileChannel channel = OwnerOnly.create(temporary)) {
        channel.write(ByteBuffer.wrap((text + OWN_MARKER).getBytes(StandardCharsets.UTF_8)));
      }
      Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(temporary);
    }
  }

  /** Whether this process wrote the file during a promotion, and is about to remove it. */
  public static boolean isOfPromotion(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).endsWith(OWN_MARKER);
  }

  /**
   * Deletes the file. Returns false if it was not a regular file owned by this user, and true if it
   * was or if it was already gone.
   */
  boolean consume() throws IOException {
    Path taken = unique();
    try {
      Files.move(file, taken, StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException e) {
      return true;
    }
    try {
      return isOwn(taken);
    } finally {
      Files.delete(taken);
    }
  }

  /** Whether it is a regular file of this process's own user. */
  public static boolean isOwn(Path file) throws IOException {
    return Ownership.of(file, LinkOption.NOFOLLOW_LINKS) == Ownership.ofProcess()
        && Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS);
  }

  private Path unique() {
    return file.resolveSibling(file.getFileName() + "." + UUID.randomUUID());
  }
}
