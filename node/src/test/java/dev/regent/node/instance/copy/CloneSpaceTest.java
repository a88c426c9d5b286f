package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CloneSpaceTest {
  private static final long MB = 1 << 20;

  @TempDir Path folder;
  private final AtomicLong free = new AtomicLong(12_000 * MB);
  private final AtomicLong done = new AtomicLong();
  private final AtomicLong clock = new AtomicLong();

  private CloneSpace space(Optional<String> doubt) {
    return new CloneSpace(
        new SideFolder(folder.resolve("data")),
        new MemberId("one"),
        Optional.of(new KeptCopies.Reason(doubt)));
  }

  private Supplier<Optional<String>> forecast() {
    Supplier<Optional<String>> forecast =
        space(Optional.empty()).forecast(folder, free::get, done::get, 10_000 * MB, clock::get);
    assertThat(forecast.get()).isEmpty();
    return forecast;
  }

  private void copy(int seconds, long files, long wal) {
    clock.addAndGet(Duration.ofSeconds(seconds).toNanos());
    done.addAndGet(files * MB);
    free.addAndGet(-(files + wal) * MB);
  }

  @Test
  void aCloneEndsEarlyIfItsFilesFitButNotTheWalThatArrivesMeanwhile() {
    Supplier<Optional<String>> forecast = forecast();
    copy(61, 1000, 500);
    assertThat(forecast.get().orElseThrow())
        .contains("the WAL that one writes meanwhile need about 13500 MB", "10500 MB are free");
  }

  @Test
  void aBurstOfWalDoesNotEndAClone() {
    Supplier<Optional<String>> forecast = forecast();
    copy(30, 600, 600);
    assertThat(forecast.get()).isEmpty();
    for (int minute = 0; minute < 3; minute++) {
      copy(60, 3000, 100);
      assertThat(forecast.get()).isEmpty();
    }
  }

  @Test
  void aSlowBeginningDoesNotEndAClone() {
    Supplier<Optional<String>> forecast = forecast();
    copy(120, 100, 600);
    assertThat(forecast.get()).isEmpty();
  }

  @Test
  void theMessageNamesACopyThatAwaitsItsComparison() throws Exception {
    Path kept = Files.createDirectories(folder.resolve("data.kept/replaced-1"));
    Files.write(kept.resolve("awaits-comparison"), new byte[3 << 20]);
    Tablespaces.Places none = new Tablespaces.Places(Map.of(), Map.of());
    assertThatThrownBy(() -> space(Optional.empty()).require(1L << 60, none))
        .hasMessageContaining("In addition, the data that was set aside in %s takes 3 MB.", kept);
    assertThat(kept).exists();
  }

  @Test
  void s16TheMessageDoesNotSuggestDeletingDivergedData() {
    Tablespaces.Places none = new Tablespaces.Places(Map.of(), Map.of());
    assertThatThrownBy(() -> space(Optional.of("a forced promotion")).require(1L << 60, none))
        .hasMessageContainingAll("Do not delete", "may have acknowledged commits");
    assertThatThrownBy(() -> space(Optional.empty()).require(1L << 60, none))
        .hasMessageContaining("you can instead stop this node and delete");
  }
}
