package dev.regent.node.addon.pooler.polling;

import java.util.function.Consumer;

/** Logs a state only when it changes, so that a polling loop does not flood the log. */
public final class ChangeLog {
  private final Consumer<String> log;
  private String last = "";

  public ChangeLog(Consumer<String> log) {
    this.log = log;
  }

  /** Logs the message unless it is empty or the same as the previous one. */
  public void log(String message) {
    if (!message.isEmpty() && !message.equals(last)) {
      log.accept(message);
    }
    last = message;
  }
}
