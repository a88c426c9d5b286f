package dev.regent.playground.screen;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTailTest {
  @TempDir Path folder;

  @Test
  void eachCompleteLineIsReturnedOnce() throws IOException {
    Path file = folder.resolve("log");
    LogTail tail = new LogTail(file);

    assertThat(poll(tail)).isEmpty(); // It does not exist yet.
    Files.writeString(file, "one\ntw");
    assertThat(poll(tail)).containsExactly("one");
    assertThat(poll(tail)).isEmpty();
    Files.writeString(file, "o\nthree\n", StandardOpenOption.APPEND);
    assertThat(poll(tail)).containsExactly("two", "three");
  }

  private static List<String> poll(LogTail tail) {
    List<String> lines = new ArrayList<>();
    tail.poll(lines::add);
    return lines;
  }
}
