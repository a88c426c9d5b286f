package dev.regent.node.postgres.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.database.directory.LossMark;
import dev.regent.node.database.programs.LogLine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LostCommitLogTest {
  @TempDir Path data;

  @ParameterizedTest
  @CsvSource({
    "startup,        0000, '',        true",
    "startup,        0002, 0001,      true",
    "startup,        0002, 0001 0003, true",
    "startup,        0002, 0003 0004, false",
    "startup,        0FFF, 0000,      false",
    "client backend, 0000, '',        false"
  })
  void aSegmentIsLostUnlessItPrecedesAllOthers(
      String writer, String missing, String present, boolean isLost) throws IOException {
    Path segments = Files.createDirectory(data.resolve("pg_xact"));
    for (String name : Stream.of(present.split(" ")).filter(it -> !it.isEmpty()).toList()) {
      Files.createFile(segments.resolve(name));
    }
    String line =
        "[7] %s LOG:  file \"pg_xact/%s\" doesn't exist, reading as zeroes"
            .formatted(writer, missing);

    new LostCommitLog(data).note(LogLine.parse(line).orElseThrow());

    assertThat(new LossMark(data).files()).hasSize(isLost ? 1 : 0);
  }
}
