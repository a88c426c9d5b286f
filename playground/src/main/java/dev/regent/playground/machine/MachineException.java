package dev.regent.playground.machine;

/** Thrown when the machine lacks a prerequisite. The message says how to fix that. */
public final class MachineException extends RuntimeException {
  public MachineException(String message) {
    super(message);
  }

  public MachineException(String message, Throwable cause) {
    super(message, cause);
  }
}
