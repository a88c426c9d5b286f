package dev.regent.node.instance.directory;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;

/** Copies the data directory of a stopped server, and compares the copy with the original. */
final class VerifiedCopy {
  private static final Duration PROGRESS_INTERVAL = Duration.ofSeconds(5);

  private final Path from;
  private final Path to;
  private final Consumer<String> progress;
  private final List<Path> entries;
  private final long bytes;
  private final Deadline nextReport = Deadline.after(PROGRESS_INTERVAL);

  /** Lists the files to copy. The targets of symbolic links are not copied. */
  VerifiedCopy(Path from, Path to, Consumer<String> progress) throws IOException {
    this.from = from.toRealPath();
    this.to = to;
    this.progress = progress;
    this.entries = Durable.contents(from);
    this.bytes = entries.stream().mapToLong(VerifiedCopy::size).sum();
  }

  long bytes() {
    return bytes;
  }

  /** Copies all files and flushes them to disk. */
  void copy() throws IOException {
    progress.accept("Copying %d MB to %s".formatted(bytes >> 20, to.resolveSibling("")));
    OwnerOnly.makeFolder(to);
    Files.setPosixFilePermissions(to, Files.getPosixFilePermissions(from));
    long done = 0;
    for (Path entry : entries) {
      if (Files.isSymbolicLink(entry)) {
        Files.createSymbolicLink(copyOf(entry), linkTarget(entry));
      } else if (Files.isDirectory(entry) || Files.isRegularFile(entry)) {
        Files.copy(entry, copyOf(entry), StandardCopyOption.COPY_ATTRIBUTES);
      }
      done += size(entry);
      report("copied", done);
    }
    Durable.syncTree(to);
  }

  /** Fails if a file differs, or if the original has gained or lost a file since it was listed. */
  void verify() throws IOException {
    progress.accept("Comparing the copy with the original");
    long done = 0;
    for (Path entry : entries) {
      if (Files.isRegularFile(entry, NOFOLLOW_LINKS) && Files.mismatch(entry, copyOf(entry)) >= 0) {
        throw new PostgresException(
            "the copy of %s differs from the original: check both disks for errors"
                .formatted(entry));
      }
      done += size(entry);
      report("compared", done);
    }
    if (!Durable.contents(from).equals(entries)) {
      throw new PostgresException(
          "another program changed %s during the copy: stop that program".formatted(from));
    }
  }

  /** A relative link that leaves the directory would break at the new location. */
  private Path linkTarget(Path link) throws IOException {
    Path written = Files.readSymbolicLink(link);
    Path absolute = link.resolveSibling(written).normalize();
    return absolute.startsWith(from) ? link.resolveSibling("").relativize(absolute) : absolute;
  }

  private Path copyOf(Path entry) {
    return to.resolve(from.relativize(entry));
  }

  private static long size(Path entry) {
    return Files.isRegularFile(entry, NOFOLLOW_LINKS) ? entry.toFile().length() : 0;
  }

  private void report(String verb, long done) {
    if (nextReport.hasPassed()) {
      nextReport.renew();
      progress.accept("  %s %d of %d MB".formatted(verb, done >> 20, bytes >> 20));
    }
  }
}
