package dev.regent.node.disk;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.zip.CRC32;

/** Ends a generated configuration file with a comment that reveals later edits. */
public final class Checksummed {
  private static final String PREFIX = "# Regent's checksum of this file: ";

  private Checksummed() {}

  /** Appends the checksum to the text. */
  public static String of(String text) {
    String lines = text.isEmpty() || text.endsWith("\n") ? text : text + "\n";
    return lines + line(lines);
  }

  /** Returns the comment with the checksum of the text. */
  public static String line(String text) {
    CRC32 sum = new CRC32();
    sum.update(text.getBytes(StandardCharsets.UTF_8));
    return "%s%08x\n".formatted(PREFIX, sum.getValue());
  }

  /** Whether the text has a checksum. The files of versions before 0.6.0 have none. */
  public static boolean isIn(String text) {
    return text.contains(PREFIX);
  }

  public static boolean isValid(String text) {
    return isIn(text) && text.equals(of(text.substring(0, text.lastIndexOf(PREFIX))));
  }

  /** Whether the file has a checksum that does not match. */
  public static boolean isEdited(Path file) throws IOException {
    String text = read(file);
    return isIn(text) && !isValid(text);
  }

  /** Reads a file that an editor may have deleted, or saved in another encoding. */
  public static String read(Path file) throws IOException {
    return Files.exists(file) ? new String(Files.readAllBytes(file), StandardCharsets.UTF_8) : "";
  }

  /** Replaces the file. If it was edited, keeps it beside the new one, and returns that path. */
  public static Optional<Path> replace(Path file, String text) throws IOException {
    Optional<Path> copy = isEdited(file) ? Optional.of(keep(file)) : Optional.empty();
    Durable.write(file, of(text));
    return copy;
  }

  /** Copies the file to {@link #copyOf}, and returns that path. */
  public static Path keep(Path file) throws IOException {
    Durable.write(copyOf(file), Files.readAllBytes(file));
    return copyOf(file);
  }

  /** Returns the path of the last edited version of the file. */
  public static Path copyOf(Path file) {
    return file.resolveSibling(file.getFileName() + ".edited");
  }
}
