package dev.regent.node.addon.setup.host;

/** Stops {@code regent setup}. The message tells the operator what is wrong and how to fix it. */
public final class SetupException extends RuntimeException {
  public SetupException(String message) {
    super(message);
  }

  /** Formats the message like {@link String#formatted}. */
  public SetupException(String format, Object... arguments) {
    super(format.formatted(arguments));
  }
}
