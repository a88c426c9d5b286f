package dev.regent.playground.machine;

import java.util.List;

/** Opens the desktop's default browser. */
public final class Browser {
  private Browser() {}

  /** Opens the URL. Does nothing on a machine without a browser. */
  public static void open(String address) {
    Programs.run(List.of("xdg-open", address));
  }
}
