package dev.regent.node.database.directory;

import dev.regent.core.values.BegunPromotion;
import dev.regent.node.database.values.PostgresException;
import dev.regent.node.disk.Durable;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file that records the epoch of a promotion before it begins (S8). */
public final class PromotionMark {
  public static final String NAME = "regent.promoting";

  private static final Pattern LINE = Pattern.compile("(\\d{1,18})(?: (\\d{1,9}))?");

  private final Path file;

  public PromotionMark(Path directory) {
    this.file = directory.resolve(NAME);
  }

  /** Reads the last promotion that was begun in this directory. */
  public Optional<BegunPromotion> read() throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    Matcher line = LINE.matcher(Files.readString(file, StandardCharsets.ISO_8859_1).strip());
    if (!line.matches()) {
      throw new PostgresException(file + " is damaged: it does not contain an epoch");
    }
    return Optional.of(
        new BegunPromotion(
            new Epoch(Long.parseLong(line.group(1))),
            line.group(2) == null ? 0 : Integer.parseInt(line.group(2))));
  }

  /** Marks the directory, with the timeline that the promotion is to create. */
  public void set(Epoch epoch, int timeline) throws IOException {
    Durable.write(file, epoch.number() + " " + timeline + "\n");
  }

  public void remove() throws IOException {
    Durable.delete(file);
  }
}
