package dev.regent.node.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;

/** Reads numeric user IDs. Unlike user names, they need no entry in {@code /etc/passwd}. */
public final class Ownership {
  public static final int ROOT = 0;

  private Ownership() {}

  /** Returns the ID of the user that this process runs as. */
  public static int ofProcess() throws IOException {
    return of(Path.of("/proc/self"));
  }

  /** Returns the ID of the user that owns the file. */
  public static int of(Path file, LinkOption... options) throws IOException {
    return (int) Files.getAttribute(file, "unix:uid", options);
  }
}
