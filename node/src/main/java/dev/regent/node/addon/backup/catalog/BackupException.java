package dev.regent.node.addon.backup.catalog;

import java.io.IOException;

/** A failed backup operation. The message names the cause and, if there is one, the remedy. */
public final class BackupException extends IOException {
  public BackupException(String message) {
    super(message);
  }

  public BackupException(String message, Throwable cause) {
    super(message, cause);
  }
}
