package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.KeptCopies;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Checks that a clone fits on the disks, together with the WAL that arrives while it is copied. The
 * old data directory is kept until the clone is complete (S13), so both must fit.
 */
final class CloneSpace {
  /** A burst of WAL that is shorter than this does not end a clone. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** No forecast is made from less than a twentieth of the copy, which may be only small files. */
  private static final int MIN_SAMPLE = 20;

  private final SideFolder side;
  private final MemberId source;
  private final Optional<KeptCopies.Reason> aside;

  CloneSpace(SideFolder side, MemberId source, Optional<KeptCopies.Reason> aside) {
    this.side = side;
    this.source = source;
    this.aside = aside;
  }

  /** Fails if the files alone do not fit. */
  void require(long missing, Tablespaces.Places tablespaces) throws IOException {
    Map<FileStore, Long> bytes = new HashMap<>(tablespaces.bytes());
    FileStore own = Files.getFileStore(side.data.resolveSibling(""));
    bytes.merge(own, missing - tablespaces.total(), Long::sum);
    for (Path folder : tablespaces.folders().values()) { // An earlier attempt may have filled it.
      bytes.merge(Files.getFileStore(folder), -Durable.sizeOf(folder), Long::sum);
    }
    for (Map.Entry<FileStore, Long> each : bytes.entrySet()) {
      FileStore disk = each.getKey();
      if (!fits(each.getValue(), disk::getUsableSpace)) {
        throw new PostgresException(
            "the databases of %s take %d MB on %s, and %d MB are free. %s"
                .formatted(
                    source,
                    each.getValue() >> 20,
                    disk.name(),
                    disk.getUsableSpace() >> 20,
                    advice()));
      }
    }
  }

  /** Measures the free bytes of a disk. */
  interface Free {
    long bytes() throws IOException;
  }

  /**
   * Returns a check to repeat during the copy, which says why the clone will not fit. How much WAL
   * arrives depends on the speed of the copy, so it is unknown before. The check assumes that each
   * remaining byte takes as much disk space as the copied ones have taken with their WAL.
   */
  Supplier<Optional<String>> forecast(
      Path folder, Free free, LongSupplier done, long all, LongSupplier clock) {
    Deadline patience = Deadline.after(PATIENCE, clock);
    long[] first = {-1, 0};
    return () -> {
      try {
        long copied = done.getAsLong();
        long left = free.bytes();
        // Count only bytes that take disk space, unlike those that an earlier attempt has copied.
        if (first[0] < 0 || left >= first[0]) {
          first[0] = left;
          first[1] = copied;
        }
        long sample = copied - first[1];
        double perByte = sample > all / MIN_SAMPLE ? (double) (first[0] - left) / sample : 0;
        long needed = Math.round(perByte * (all - copied));
        if (needed <= left) {
          patience.renew();
        }
        return !patience.hasPassed() || fits(needed, free)
            ? Optional.empty()
            : Optional.of(
                ("the rest of the clone and the WAL that %s writes meanwhile need about %d MB in"
                        + " %s, and %d MB are free. %s")
                    .formatted(source, needed >> 20, folder, left >> 20, advice()));
      } catch (IOException e) {
        return Optional.empty(); // The copy itself reports a failed disk.
      }
    };
  }

  private boolean fits(long needed, Free free) throws IOException {
    while (needed > free.bytes()) {
      if (!side.kept.freeSpace()) {
        return false;
      }
    }
    return true;
  }

  private String advice() throws IOException {
    String kept = side.kept.usage();
    return kept.isEmpty()
        ? adviceOnData()
        : ("%s. In addition%s. Regent cannot delete that data, because it may have rows that no other"
                + " member has, but you can stop this node and move it to another disk")
            .formatted(adviceOnData(), kept.replaceFirst(";", ","));
  }

  private String adviceOnData() {
    return aside
        .flatMap(KeptCopies.Reason::doubt)
        .map(
            doubt ->
                ("Free some space. Do not delete %s, which may have acknowledged commits that no"
                        + " other member has, but you can stop this node and move it to another disk")
                    .formatted(side.data))
        .orElse(
            ("Free some space. If you do not need this member's old data, you can instead stop"
                    + " this node and delete %s and %s")
                .formatted(side.data, side.rewind));
  }
}
