package dev.regent.node.instance.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.directory.ControlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitLogTest {
  private static final int SEGMENT = 1 << 20;

  @TempDir Path data;

  @ParameterizedTest
  @CsvSource({
    "0,    0,    '',             0000",
    "0,    0,    0000,           ''",
    "0,    2,    0001,           0002",
    "0,    2,    0001 0003,      0002",
    "0,    2,    0003 0004,      ''",
    "1,    3,    0001 0003,      0002",
    "1,    3,    0002 0003,      ''",
    "0,    4095, 0000,           ''",
    "4095, 0,    0FFE 0000,      0FFF"
  })
  void aSegmentThatRecoveryNeedsIsLostUnlessItPrecedesAllOthers(
      int oldest, int next, String present, String lost) throws IOException {
    Path segments = Files.createDirectory(data.resolve("pg_xact"));
    for (String name : Stream.of(present.split(" ")).filter(it -> !it.isEmpty()).toList()) {
      Files.write(segments.resolve(name), new byte[32 * 8192]);
    }
    var checkpoint = new ControlFile.Transactions(oldest * SEGMENT, next * SEGMENT + 800, 8192);
    assertThat(
            new CommitLog(data)
                .gaps(checkpoint).stream()
                    .map(it -> it.file().substring(8))
                    .collect(Collectors.joining(" ")))
        .isEqualTo(lost);
  }

  @Test
  void aSegmentIsLostIfItEndsBeforeThePageOfTheLastTransaction() throws IOException {
    Files.write(Files.createDirectory(data.resolve("pg_xact")).resolve("0000"), new byte[8192]);
    CommitLog log = new CommitLog(data);
    assertThat(log.gaps(new ControlFile.Transactions(0, 32_768, 8192))).isEmpty();
    assertThat(log.gaps(new ControlFile.Transactions(0, 32_800, 8192))).hasSize(1);
    assertThat(log.gaps(new ControlFile.Transactions(0, 32_800, 16_384))).hasSize(1);
    assertThat(log.gaps(new ControlFile.Transactions(0, 32_000, 4096))).isEmpty();
  }
}
