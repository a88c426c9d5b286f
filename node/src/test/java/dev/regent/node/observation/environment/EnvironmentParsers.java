package dev.regent.node.observation.environment;

import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The parser of the file with the stalls, for {@code FuzzTest}. */
public final class EnvironmentParsers {
  private EnvironmentParsers() {}

  public static Parser stalls(Path folder) throws IOException {
    Path file = folder.resolve(".stalls");
    return Parser.ofFile(
        "stalls",
        Parser.bytes(
            Stream.of(Stall.Kind.values()).map(kind -> kind + " 1798761600000 250 3\n").toList()),
        file,
        () -> !new StallFile(file).read().isEmpty());
  }
}
