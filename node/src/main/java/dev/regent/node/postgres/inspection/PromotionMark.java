package dev.regent.node.postgres.inspection;

import dev.regent.node.core.values.BegunPromotion;
import dev.regent.node.disk.Durable;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The file that records the epoch of a promotion before it begins (S8). */
public final class PromotionMark {
  public static final String NAME = "regent.promoting";

  private final Path file;

  public PromotionMark(Path directory) {
    this.file = directory.resolve(NAME);
  }

  /** Reads the last promotion that was begun in this directory. */
  Optional<BegunPromotion> read() throws IOException {
    if (!Files.isRegularFile(file)) {
      return Optional.empty();
    }
    String[] words = Files.readString(file).strip().split(" ", 2);
    return Optional.of(
        new BegunPromotion(
            new Epoch(Long.parseLong(words[0])),
            words.length > 1 ? Integer.parseInt(words[1]) : 0));
  }

  /** Marks the directory, with the timeline that the promotion is to create. */
  public void set(Epoch epoch, int timeline) throws IOException {
    Durable.write(file, epoch.number() + " " + timeline + "\n");
  }

  public void remove() throws IOException {
    Durable.delete(file);
  }
}
