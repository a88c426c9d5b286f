package dev.regent.node.addon.backup.catalog;

import dev.regent.node.instance.wal.WalParsers;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** The parsers of archived WAL, for {@code FuzzTest}. */
public final class RepositoryParsers {
  private RepositoryParsers() {}

  public static Parser archivedSegment(Path folder) throws IOException {
    Path file = folder.resolve("segment");
    WalSegment segment = new WalSegment(1, 1, WalParsers.SEGMENT);
    return Parser.ofFile(
            "archived segment",
            List.of(WalParsers.segment()),
            file,
            () -> {
              SegmentSummary summary =
                  SegmentReader.read(
                      file, segment, new Lsn(Long.MAX_VALUE), stamp -> Formats.time(stamp.time()));
              SegmentReader.endBetween(summary, summary).ifPresent(end -> Formats.time(end.time()));
              return summary.lastCommit().map(Formats::time).isPresent();
            })
        .rejectingWith(BackupException.class)
        .withInvalid(WalParsers.with(WalParsers.segment(), 36, 1025));
  }

  public static Parser archivedHistory() {
    return Parser.ofText(
            "archived timeline history",
            WalParsers.HISTORIES,
            text -> !TimelineHistory.parse(5, text).text().isEmpty())
        .rejectingWith(PostgresException.class);
  }
}
