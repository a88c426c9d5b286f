package dev.regent.node.cli.command;

import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Detects whether standard output is a terminal, and redraws a full-screen view without flicker.
 */
public final class Terminal {
  private static final String ESCAPE = "\u001b[";

  /** Switches to the alternate screen, hides the cursor and disables line wrapping. */
  private static final String BEGIN = ESCAPE + "?1049h" + ESCAPE + "?25l" + ESCAPE + "?7l";

  private static final String END = ESCAPE + "?7h" + ESCAPE + "?25h" + ESCAPE + "?1049l";
  private static final String HOME = ESCAPE + "H";
  private static final String REST_OF_LINE = ESCAPE + "K";
  private static final String REST_OF_SCREEN = ESCAPE + "J";

  private final PrintWriter out;

  private Terminal(PrintWriter out) {
    this.out = out;
  }

  /** Whether standard output is a terminal. */
  public static boolean isAttached() {
    try {
      String output = Files.readSymbolicLink(Path.of("/proc/self/fd/1")).toString();
      return output.matches("/dev/(pts/|tty|console).*") && !"dumb".equals(System.getenv("TERM"));
    } catch (IOException | UnsupportedOperationException e) {
      return false;
    }
  }

  public static boolean colours() {
    return isAttached() && System.getenv("NO_COLOR") == null;
  }

  /** Switches to the alternate screen until the process exits. */
  public static Terminal take(PrintWriter out) {
    Terminal terminal = new Terminal(out);
    Threads.onShutdown("screen", () -> terminal.print(END));
    terminal.print(BEGIN);
    return terminal;
  }

  /** Replaces the contents of the screen. */
  public void draw(String picture) {
    print(HOME + picture.replace("\n", REST_OF_LINE + "\n") + REST_OF_SCREEN);
  }

  private synchronized void print(String text) {
    out.print(text);
    out.flush();
  }
}
