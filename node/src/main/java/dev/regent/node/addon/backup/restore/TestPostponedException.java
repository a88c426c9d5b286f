package dev.regent.node.addon.backup.restore;

import java.io.IOException;

/** A restore test gave way to more important work. This is not a problem. */
public final class TestPostponedException extends IOException {
  public TestPostponedException(String reason) {
    super("the restore test was canceled, because " + reason);
  }
}
