package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SwitchoverMarkTest {
  @Test
  void s20ATimeFromAClockThatWasAheadCountsAsThePresent(@TempDir Path data) throws IOException {
    Path file = data.resolve(SwitchoverMark.NAME);
    Files.writeString(file, Instant.now().plus(Duration.ofDays(30)).toString());

    assertThat(new SwitchoverMark(data).age()).contains(Duration.ZERO);
    assertThat(Instant.parse(Files.readString(file).strip())).isBeforeOrEqualTo(Instant.now());
  }
}
