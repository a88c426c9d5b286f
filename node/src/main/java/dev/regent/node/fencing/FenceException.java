package dev.regent.node.fencing;

/** The fence could not be changed. The message contains the error of the kernel or the program. */
public final class FenceException extends RuntimeException {
  public FenceException(String message) {
    super(message);
  }

  public FenceException(String message, Throwable cause) {
    super(message, cause);
  }
}
