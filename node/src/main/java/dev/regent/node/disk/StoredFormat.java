package dev.regent.node.disk;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Checks the format of the text files that Regent stores. All of them currently have format 1,
 * which has no marker. A file in a later format starts with the format number and the first version
 * of Regent that can read it, as in {@code regent-format 2 0.3}. The witness record has its own
 * marker.
 */
public final class StoredFormat {
  private static final Pattern FORMAT_MARKER = Pattern.compile("regent-format (\\d+) (\\S+)");

  /** A format marker is never longer than this. */
  private static final int MAX_MARKER_LENGTH = 100;

  private StoredFormat() {}

  /**
   * Checks that this version can read these files, without changing them.
   *
   * @throws IllegalStateException if a file has a later format. The caller must then leave the file
   *     unchanged, because overwriting it would destroy data that the later version of Regent needs
   */
  public static void verify(List<Path> files) {
    for (Path file : files) {
      later(file)
          .ifPresent(
              found -> {
                throw new IllegalStateException(
                    "%s has format %s, which this version does not read: run Regent %s or later here. Nothing was changed"
                        .formatted(file, found.group(1), found.group(2)));
              });
    }
  }

  private static Optional<Matcher> later(Path file) {
    if (!Files.isReadable(file)) {
      // Either the file does not exist, or the code that reads it will report the error.
      return Optional.empty();
    }
    try (BufferedReader reader = Files.newBufferedReader(file, StandardCharsets.ISO_8859_1)) {
      char[] start = new char[MAX_MARKER_LENGTH];
      int length = Math.max(0, reader.read(start));
      String line = new String(start, 0, length).lines().findFirst().orElse("");
      return Optional.of(FORMAT_MARKER.matcher(line)).filter(Matcher::matches);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }
}
