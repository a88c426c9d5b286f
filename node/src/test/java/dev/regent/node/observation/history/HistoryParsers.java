package dev.regent.node.observation.history;

import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The parser of the history file, for {@code FuzzTest}. */
public final class HistoryParsers {
  private HistoryParsers() {}

  public static Parser history(Path folder) throws IOException {
    List<String> lines =
        Files.readAllLines(Path.of("src/test/resources/releases/0.3.0/history.jsonl"));
    Path file = folder.resolve("history.jsonl");
    return Parser.ofFile(
        "history",
        Parser.bytes(List.of(lines.getFirst() + "\n" + lines.getLast() + "\n")),
        file,
        () -> new HistoryFile(file, 2).read().size() == 2);
  }
}
