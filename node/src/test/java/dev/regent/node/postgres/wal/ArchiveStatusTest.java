package dev.regent.node.postgres.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveStatusTest {
  private static final int SEGMENT = 16 << 20;

  @TempDir Path data;

  /**
   * The third segment is complete only on timeline 5. The last one was marked as done when it was
   * copied, but is still being received.
   */
  @Test
  void receivedSegmentsAreQueuedForArchivingUnlessTheyAreIncomplete() throws IOException {
    history(5, "2\t0/2800000\tno recovery target\n");
    history(4, "");
    received("000000020000000000000001", "000000020000000000000002");
    received("000000050000000000000002", "000000050000000000000003", "000000050000000000000004");

    assertThat(renewed(2, "0/4800000"))
        .as("pg_control's timeline lags")
        .containsExactly(
            "000000020000000000000001",
            "00000005.history",
            "000000050000000000000002",
            "000000050000000000000003",
            "00000004.history");
    assertThat(data.resolve("pg_wal/archive_status/000000050000000000000003.ready"))
        .as("only such a file is compared with the archive's")
        .isNotEmptyFile();
  }

  @Test
  void emptyHistoriesAreQueuedOnceAndNeverByTheThousand() throws IOException {
    for (int reserved = 3; reserved < 1808; reserved++) {
      history(reserved, "");
    }
    history(1808, "2\t0/2800000\tno recovery target\n");
    history(1809, "");
    received("000000020000000000000001");
    new ArchiveStatus(data).done(Timelines.nameOf(1807));
    assertThat(renewed(1808, "0/2900000"))
        .hasSize(100)
        .contains(Timelines.nameOf(1806), Timelines.nameOf(1808), Timelines.nameOf(1809))
        .doesNotContain(Timelines.nameOf(1807));
  }

  @Test
  void historyFilesThatPrecedeArchivedWalAreNotQueuedAgain() throws IOException {
    history(3, "2\t0/1800000\tno recovery target\n");
    history(4, "");
    history(5, "2\t0/1800000\tno recovery target\n3\t0/2800000\tno recovery target\n");
    received("000000050000000000000003");

    assertThat(renewed(5, "0/4000000"))
        .containsExactly("00000005.history", "000000050000000000000003", "00000004.history");
  }

  private void history(int timeline, String text) throws IOException {
    Files.createDirectories(data.resolve("pg_wal/archive_status"));
    Files.writeString(data.resolve("pg_wal").resolve(Timelines.nameOf(timeline)), text);
  }

  private void received(String... segments) throws IOException {
    for (String segment : segments) {
      Files.createFile(data.resolve("pg_wal").resolve(segment));
      Files.createFile(data.resolve("pg_wal/archive_status").resolve(segment + ".done"));
    }
  }

  private List<String> renewed(int timeline, String end) throws IOException {
    ArchiveStatus status = new ArchiveStatus(data);
    status.renew(new Position(timeline, Lsn.parse(end)), SEGMENT);
    return status.waiting();
  }

  @Test
  void reservedTimelinesWaitBehindSegments() throws IOException {
    history(3, "");
    received("000000040000000000000003");
    ArchiveStatus status = new ArchiveStatus(data);
    status.archiveAgain("00000003.history");
    status.archiveAgain("000000040000000000000003");
    assertThat(status.waiting()).containsExactly("000000040000000000000003", "00000003.history");
  }
}
