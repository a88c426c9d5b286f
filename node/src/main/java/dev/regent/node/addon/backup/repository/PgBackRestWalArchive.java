package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.SegmentReader;
import dev.regent.node.addon.backup.catalog.SegmentSummary;
import dev.regent.node.addon.backup.catalog.Stamp;
import dev.regent.node.addon.backup.catalog.WalArchive;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/** Reads WAL with {@code pgbackrest archive-get}. Results are cached, because WAL never changes. */
final class PgBackRestWalArchive implements WalArchive {
  private static final int MAX_CACHED = 10_000;
  private static final int ANY_SEGMENT_SIZE = 16 << 20;

  private final PgBackRest pgBackRest;
  private final Path folder;
  private final Map<List<Object>, String> histories = new ConcurrentHashMap<>();
  private final Map<List<Object>, SegmentSummary> summaries = new ConcurrentHashMap<>();

  PgBackRestWalArchive(PgBackRest pgBackRest, Path folder) {
    this.pgBackRest = pgBackRest;
    this.folder = folder;
  }

  @Override
  public String history(ArchivedSystem system, int timeline)
      throws IOException, InterruptedException {
    List<Object> key = List.of(system, timeline);
    String history = histories.get(key);
    if (history == null) {
      try (Scratch scratch = new Scratch(folder)) {
        history = Files.readString(fetch(system, Timelines.nameOf(timeline), scratch));
      }
      remember(histories, key, history);
    }
    return history;
  }

  @Override
  public SegmentSummary read(
      ArchivedSystem system, WalSegment segment, Lsn before, Consumer<Stamp> stamps)
      throws IOException, InterruptedException {
    try (Scratch scratch = new Scratch(folder)) {
      SegmentSummary summary =
          SegmentReader.read(fetch(system, segment.name(), scratch), segment, before, stamps);
      remember(summaries, key(system, segment, before), summary);
      return summary;
    }
  }

  @Override
  public SegmentSummary summary(ArchivedSystem system, WalSegment segment, Lsn before)
      throws IOException, InterruptedException {
    SegmentSummary summary = summaries.get(key(system, segment, before));
    return summary != null ? summary : read(system, segment, before, stamp -> {});
  }

  private static List<Object> key(ArchivedSystem system, WalSegment segment, Lsn before) {
    return List.of(system, segment, Math.min(before.value(), segment.end().value()));
  }

  private static <T> void remember(Map<List<Object>, T> cache, List<Object> key, T value) {
    if (cache.size() >= MAX_CACHED) {
      cache.clear();
    }
    cache.put(key, value);
  }

  /**
   * Fetches a file from the archive. pgBackRest reads a data directory's {@code pg_control} to
   * decide which database system's archive to use. This machine may have no data directory of that
   * system, so a minimal control file is written to the scratch directory.
   */
  Path fetch(ArchivedSystem system, String name, Scratch scratch)
      throws IOException, InterruptedException {
    Files.createDirectory(scratch.path.resolve("global"));
    Files.write(
        scratch.path.resolve(ControlFile.PATH),
        ControlFile.identifying(system.id(), system.major(), ANY_SEGMENT_SIZE));
    Path file = scratch.path.resolve(name);
    pgBackRest.run(
        List.of(
            "archive-get",
            "--no-archive-async",
            "--pg1-path=" + scratch.path,
            "--pg-version-force=" + system.major(),
            name,
            file.toString()));
    return file;
  }
}
