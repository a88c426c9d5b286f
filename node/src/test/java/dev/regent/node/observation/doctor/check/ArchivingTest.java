package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.status.Finding;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class ArchivingTest {
  private static final Duration OVERDUE = Duration.ofDays(8);
  private final Instant yesterday = Instant.now().minus(Duration.ofDays(1));

  private static List<String> problems(WalUsage usage) {
    return new Archiving(Wal.answer(usage), OVERDUE, Path.of("no-data"))
        .findings().stream().map(Finding::problem).toList();
  }

  @Test
  void onlyACurrentArchivingFailureOrBacklogIsReported() {
    assertThat(problems(Wal.archived(true, 0, yesterday, true))).hasSize(1);
    assertThat(problems(Wal.archived(true, 100, yesterday, true))).hasSize(1);
    assertThat(problems(Wal.archived(false, 100, yesterday, true))).hasSize(1);
    assertThat(problems(Wal.archived(false, 3, yesterday, true))).isEmpty();
    assertThat(problems(WalUsage.NONE)).isEmpty();
  }

  @Test
  void anArchiveThatGetsNoFileTwiceHasAGapAfterAFailover() {
    assertThat(problems(Wal.archived(false, 3, yesterday, false)))
        .singleElement()
        .asString()
        .contains("gap");
  }

  @Test
  void aBackupWithAFutureTimeDoesNotCountAsRecent() {
    assertThat(problems(Wal.archived(false, 3, Instant.now().plus(Duration.ofDays(30)), true)))
        .singleElement()
        .asString()
        .contains("in the future");
  }

  @Test
  void withoutABackupTheArchiveIsOfNoUse() {
    assertThat(problems(Wal.archived(false, 3, Instant.EPOCH, true)))
        .containsExactly("archiving is enabled, but there is no backup");
    Instant old = Instant.parse("2024-01-02T03:04:05Z");
    assertThat(problems(Wal.archived(false, 3, old, true)))
        .containsExactly("no backup since 2024-01-02T03:04:05Z");
  }
}
