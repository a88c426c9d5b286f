package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.WalFiles;
import dev.regent.node.addon.backup.member.WalSources.Place;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends the segments of one timeline history to the second repository, in order, and remembers how
 * far that has come. A segment that no source has is skipped, so that newer WAL is never held back.
 * Not thread-safe.
 */
final class RelayPosition {
  private static final Logger LOG = LoggerFactory.getLogger(RelayPosition.class);
  private static final int DEFAULT_UPLOADS = 2;

  private final WalSources sources;
  private final WalFiles archived;

  /** The number of the next segment to examine. */
  private long next;

  /** The highest value that {@link #next} has had. */
  private long reached;

  /** The first segment that was skipped because the first repository was unavailable. */
  private OptionalLong postponed = OptionalLong.empty();

  /** The number after the last segment that was logged as lost. */
  private long lostUntil = -1;

  RelayPosition(WalSources sources, WalFiles archived, long start) {
    this.sources = sources;
    this.archived = archived;
    this.next = start;
    this.reached = start;
  }

  /** Returns the number below which every segment is archived or was skipped. */
  long reached() {
    return reached;
  }

  /**
   * Sends the next few segments below {@code end}. Returns false if none was left.
   *
   * @param isPrimary is asked after the segments are copied, because a rewind replaces them
   */
  boolean advance(Repository repository, long end, BooleanSupplier isPrimary)
      throws IOException, InterruptedException {
    if (next >= end && postponed.isPresent() && sources.mayAskFirst()) {
      next = postponed.getAsLong();
      postponed = OptionalLong.empty();
    }
    if (next >= end) {
      return false;
    }
    List<Scratch> scratches = new ArrayList<>();
    try {
      Map<WalSegment, Path> batch = new LinkedHashMap<>();
      long number = next;
      for (int limit = uploads(repository.settings());
          number < end && batch.size() < limit;
          number++) {
        WalSegment segment = sources.segment(number);
        Optional<Place> place = placeIfNeeded(segment, end);
        if (place.isPresent()) {
          scratches.add(new Scratch(repository.settings().folder()));
          Optional<Path> copy = sources.copy(segment, place.get(), scratches.getLast());
          if (copy.isEmpty()) {
            break;
          }
          batch.put(segment, copy.get());
        }
      }
      if (!isPrimary.getAsBoolean()) {
        return false;
      }
      push(repository, batch.values());
      batch.keySet().forEach(it -> archived.addSegment(it.timeline(), it.number()));
      next = number;
      reached = Math.max(reached, next);
      return true;
    } finally {
      for (Scratch scratch : scratches) {
        scratch.close();
      }
    }
  }

  /** Returns where to get a segment; empty if it is archived, or must be skipped. */
  private Optional<Place> placeIfNeeded(WalSegment segment, long end) throws InterruptedException {
    if (archived.has(segment.timeline(), segment.number())) {
      return Optional.empty();
    }
    Place place = sources.find(segment, end);
    if (place == Place.UNKNOWN && postponed.isEmpty()) {
      postponed = OptionalLong.of(segment.number());
    } else if (place == Place.NOWHERE) {
      if (segment.number() != lostUntil) {
        LOG.info(
            "the second repository lacks WAL from segment {} on, which is not in pg_wal, and is missing or damaged in the first repository",
            segment.name());
      }
      lostUntil = segment.number() + 1;
    }
    return Optional.of(place).filter(it -> it == Place.LOCAL || it == Place.FIRST_REPOSITORY);
  }

  /** An arbiter's pgBackRest server locks the archive for each upload. */
  private static int uploads(BackupSettings settings) {
    return settings.isOnArbiter()
        ? 1
        : settings
            .option("process-max")
            .filter(it -> it.matches("[1-9]\\d{0,2}"))
            .map(Integer::parseInt)
            .orElse(DEFAULT_UPLOADS);
  }

  /** Uploads the files in parallel. */
  static void push(Repository repository, Collection<Path> files)
      throws IOException, InterruptedException {
    List<Callable<Boolean>> uploads = new ArrayList<>();
    for (Path file : files) {
      uploads.add(
          () -> {
            repository.pgBackRest().run(List.of("archive-push", file.toString()));
            return true;
          });
    }
    try (ExecutorService pool =
        Threads.boundedPool(
            "uploading WAL", uploads(repository.settings()), Duration.ofSeconds(1))) {
      for (Future<Boolean> upload : pool.invokeAll(uploads)) {
        upload.get();
      }
    } catch (ExecutionException e) {
      Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
      throw new BackupException(Failures.describe(cause), cause);
    }
  }
}
