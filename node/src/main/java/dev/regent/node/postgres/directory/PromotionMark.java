package dev.regent.node.postgres.directory;

import dev.regent.core.values.BegunPromotion;
import dev.regent.node.disk.Mark;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The file that records the epoch of a promotion before it begins (S8). */
public final class PromotionMark extends Mark {
  public static final String NAME = "regent.promoting";

  private static final Pattern LINE = Pattern.compile("(\\d{1,18})(?: (\\d{1,9}))?");

  public PromotionMark(Path directory) {
    super(directory, NAME);
  }

  /** Reads the last promotion that was begun in this directory. */
  public Optional<BegunPromotion> read() throws IOException {
    if (!isSet()) {
      return Optional.empty();
    }
    Matcher line = LINE.matcher(text().orElseThrow());
    if (!line.matches()) {
      throw new PostgresException(file() + " is damaged: it does not contain an epoch");
    }
    return Optional.of(
        new BegunPromotion(
            new Epoch(Long.parseLong(line.group(1))),
            line.group(2) == null ? 0 : Integer.parseInt(line.group(2))));
  }

  /** Marks the directory, with the timeline that the promotion is to create. */
  public void set(Epoch epoch, int timeline) throws IOException {
    set(epoch.number() + " " + timeline);
  }
}
