package dev.regent.writer;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Detects whether standard error is a terminal. {@code System.console()} cannot tell, because since
 * Java 22 it can return a console without a terminal.
 */
final class Terminal {
  private static final Path STANDARD_ERROR = Path.of("/proc/self/fd/2");

  private Terminal() {}

  static boolean isStandardError() {
    if (System.getenv("NO_COLOR") != null || "dumb".equals(System.getenv("TERM"))) {
      return false;
    }
    try {
      String device = STANDARD_ERROR.toRealPath().toString();
      return device.startsWith("/dev/pts/") || device.startsWith("/dev/tty");
    } catch (IOException e) {
      return false; // Plain lines work everywhere.
    }
  }
}
