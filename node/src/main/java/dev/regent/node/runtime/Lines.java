package dev.regent.node.runtime;

import dev.regent.protocol.text.BoundedLines;
import java.io.IOException;
import java.io.InputStream;
import java.util.function.Consumer;

/** Passes each line of a program's output to the consumer. A long line is truncated. */
public record Lines(Consumer<String> consumer) implements Output {
  @Override
  public void read(InputStream stream) throws IOException {
    BoundedLines lines = new BoundedLines(stream);
    for (String line = lines.next(); line != null; line = lines.next()) {
      consumer.accept(line);
    }
  }
}
