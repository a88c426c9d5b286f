package dev.regent.node.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TimelinesTest {
  @TempDir Path data;
  private Path wal = Path.of("");
  private Timelines timelines = new Timelines(Path.of(""));

  @BeforeEach
  void makeFolder() throws IOException {
    wal = Files.createDirectory(data.resolve("pg_wal"));
    timelines = new Timelines(data);
  }

  /** Otherwise the next start would try to follow the newest reserved timeline. */
  @Test
  void timelinesReservedForAPromotionThatNeverHappenedAreReleased() throws IOException {
    timelines.reserve(2, 4);
    Files.writeString(wal.resolve("00000005.history"), "1\t0/3000000\tno recovery target\n");
    timelines.reserve(6, 11);
    assertThat(histories()).hasSize(10).contains("0000000B.history");

    timelines.release(new Position(1, Lsn.parse("0/3000000")));

    assertThat(histories())
        .containsExactly(
            "00000002.history", "00000003.history", "00000004.history", "00000005.history");
  }

  /** The local WAL ends at 0/4000000 on timeline 2, which began at 0/3000000. */
  @ParameterizedTest
  @CsvSource({
    "1 0/3000000;2 0/4000000, true",
    "1 0/3000000;2 0/5000000, true",
    "1 0/3000000;2 0/3800000, false",
    "1 0/2000000;2 0/5000000, false",
    "1 0/5000000,             false"
  })
  void s16ALaterHistoryStaysOnlyIfItContinuesTheLocalWal(String history, boolean stays)
      throws IOException {
    Files.writeString(wal.resolve("00000002.history"), "1\t0/3000000\n");
    timelines.reserve(3, 5);
    Files.writeString(wal.resolve("00000004.history"), history.replace(';', '\n'));

    timelines.release(new Position(2, Lsn.parse("0/4000000")));

    assertThat(histories()).contains("00000002.history").hasSize(stays ? 3 : 1);
  }

  /** Timelines 2 and 3 both branch off from timeline 1, on which pg_control still is. */
  @Test
  void s16OnlyATimelineWithSegmentsCountsAsTheLocalOne() throws IOException {
    Files.writeString(wal.resolve("00000002.history"), "1\t0/3000000\n");
    Files.createFile(wal.resolve("000000020000000000000003"));
    Files.writeString(wal.resolve("00000003.history"), "1\t0/2800000\n");
    timelines.reserve(4, 5);

    assertThat(timelines.newest(new Position(1, Lsn.parse("0/2000000")))).containsOnlyKeys(1, 2);
    assertThat(timelines.latest(1)).containsOnlyKeys(1, 2);
  }

  @Test
  void withoutAHistoryNoTimelineIsReleased() throws IOException {
    timelines.release(new Position(1, Lsn.parse("0/3000000")));
    timelines.reserve(2, 1);
    assertThat(histories()).isEmpty();
  }

  /** These are the files of a clone made after two promotions, with one timeline skipped. */
  @Test
  void olderHistoriesFollowFromTheNewest() throws IOException {
    String first = "1\t0/3000000\tno recovery target specified\n";
    String second = "3\t0/4000028\tno recovery target specified\n";
    Files.writeString(wal.resolve("00000005.history"), first + "\n" + second);
    timelines.complete();
    assertThat(histories())
        .containsExactly(
            "00000002.history", "00000003.history", "00000004.history", "00000005.history");
    assertThat(wal.resolve("00000002.history")).isEmptyFile();
    assertThat(wal.resolve("00000003.history")).hasContent(first);
    assertThat(wal.resolve("00000004.history")).isEmptyFile();
  }

  /** These are the files of a standby on timeline 3 whose primary was promoted by force. */
  @Test
  void timelinesThatThePrimarysHistorySkipsAreReserved() throws IOException {
    timelines.reserve(2, 3);
    String history = "1\t0/3000000\tno reason\n3\t0/4000028\tno reason\n5\t0/5000028\tno reason\n";
    assertThat(timelines.lacksBefore(4)).isFalse();
    assertThat(timelines.lacksBefore(8)).isTrue();

    timelines.reserveUnused(8, history);

    assertThat(histories())
        .as("PostgreSQL still asks for 5, which is real, and for 8")
        .containsExactly(
            "00000002.history",
            "00000003.history",
            "00000004.history",
            "00000006.history",
            "00000007.history");
  }

  @Test
  void theStartLsnsAreReadFromTheNewestHistoryFile() throws IOException {
    Files.writeString(
        wal.resolve("00000005.history"),
        "1\t0/3000000\tno recovery target specified\n\n# a remark\n2\t0/4000028\tbefore it\n");
    assertThat(timelines.startLsns(5))
        .isEqualTo(Map.of(2, Lsn.parse("0/3000000"), 5, Lsn.parse("0/4000028")));
    assertThat(timelines.startLsns(1)).isEmpty();
  }

  private List<String> histories() {
    String[] names = data.resolve("pg_wal").toFile().list();
    return names == null ? List.of() : Arrays.stream(names).sorted().toList();
  }
}
