package dev.regent.node.runtime;

import java.io.EOFException;
import java.net.ConnectException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.NotDirectoryException;
import java.util.Locale;
import java.util.concurrent.TimeoutException;

/**
 * Describes exceptions to operators. Use this class for every log line and message that reports an
 * exception: {@code toString()} shows a Java class name, and {@code getMessage()} may be null or
 * only a file name. A description contains none of the {@link KnownSecrets}.
 */
public final class Failures {
  private Failures() {}

  /** Returns what went wrong, such as {@code /etc/regent/tls: Permission denied}. */
  public static String describe(Throwable failure) {
    return KnownSecrets.hide(inWords(failure));
  }

  private static String inWords(Throwable failure) {
    return switch (failure) {
      case FileSystemException e when e.getReason() == null -> e.getMessage() + ": " + reason(e);
      case UnknownHostException e -> "cannot resolve host name " + e.getMessage();
      case ConnectException e when e.getMessage() == null ->
          rootCause(e) instanceof UnresolvedAddressException
              ? "cannot resolve the host name"
              : "cannot connect";
      // The messages of Pekko's timeouts list actor paths and classes, which do not help operators.
      case TimeoutException e -> "timed out";
      case EOFException e when e.getMessage() == null -> "unexpected end of input";
      case CharacterCodingException e -> "invalid character encoding";
      // The JDBC driver's message for a network error omits the cause.
      case Exception e
          when "The connection attempt failed.".equals(e.getMessage()) && e.getCause() != null ->
          "The connection attempt failed: " + inWords(rootCause(e));
      default -> message(failure);
    };
  }

  /** Describes the innermost cause, for libraries that wrap a specific reason in general ones. */
  public static String describeRootCause(Throwable failure) {
    return describe(rootCause(failure));
  }

  /**
   * Whether the failure indicates a bug. It does if the innermost cause is an {@code Error}, or a
   * {@code RuntimeException} whose class is not one of Regent's own.
   */
  static boolean isBug(Throwable failure) {
    Throwable cause = rootCause(failure);
    return cause instanceof Error
        || (cause instanceof RuntimeException
            && !cause.getClass().getName().startsWith("dev.regent."));
  }

  private static Throwable rootCause(Throwable failure) {
    Throwable cause = failure.getCause();
    return cause == null ? failure : rootCause(cause);
  }

  /**
   * Returns the strerror(3) text for a file system exception that Java creates without a reason.
   */
  private static String reason(FileSystemException failure) {
    return switch (failure) {
      case NoSuchFileException e -> "No such file or directory";
      case AccessDeniedException e -> "Permission denied";
      case FileAlreadyExistsException e -> "File exists";
      case DirectoryNotEmptyException e -> "Directory not empty";
      case NotDirectoryException e -> "Not a directory";
      default -> kind(failure);
    };
  }

  private static String message(Throwable failure) {
    String message = failure.getMessage();
    Throwable cause = failure.getCause();
    if (message == null || message.isBlank()) {
      return cause == null ? "unexpected error (%s)".formatted(kind(failure)) : describe(cause);
    }
    // A wrapper such as CompletionException has its cause's class name in its own message.
    return cause == null ? message : message.replace(cause.toString(), describe(cause));
  }

  /** Turns {@code ClosedChannelException} into "closed channel". */
  private static String kind(Throwable failure) {
    return failure
        .getClass()
        .getSimpleName()
        .replaceFirst("(?<=.)(Exception|Error)$", "")
        .replaceAll("(?<=[a-z])(?=[A-Z])", " ")
        .toLowerCase(Locale.ROOT);
  }
}
