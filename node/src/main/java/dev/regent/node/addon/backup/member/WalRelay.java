package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.Backup;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.catalog.TimelineHistory;
import dev.regent.node.addon.backup.catalog.WalFiles;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Deque;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies the primary's WAL to the second repository. PostgreSQL archives only to the first one, so
 * neither {@code archive_command} nor {@code pg_wal} ever waits for the second. The relay stores
 * nothing: after a start, a promotion or a failure, it finds its position by listing the archive.
 * Only one thread may call {@link #run}.
 */
final class WalRelay {
  /** How long one run sends WAL before it looks at the member and the repository again. */
  private static final Duration RUN_TIME = Duration.ofSeconds(10);

  /** After a lag of this length, the status is refreshed as soon as the relay has caught up. */
  private static final Duration NOTABLE_LAG = Duration.ofSeconds(10);

  private final BackupProblems problems;
  private final Supplier<MemberStatus> status;
  private final Supplier<Optional<Repository>> first;
  private final Backoff failures = new Backoff(Duration.ofSeconds(2), Duration.ofSeconds(30));
  private final AtomicBoolean needsListing = new AtomicBoolean();
  private final AtomicBoolean caughtUp = new AtomicBoolean();

  /** When the unsent segments were first seen, oldest first. */
  private final Deque<Seen> unsent = new ConcurrentLinkedDeque<>();

  private @Nullable Source source;
  private @Nullable RelayPosition position;

  /** The first segment to send while the repository has no backup of this database system. */
  private long start = Long.MAX_VALUE;

  private boolean wasBehind;
  private volatile Optional<Lsn> sentUntil = Optional.empty();

  /** The WAL that is sent. The relay starts from scratch if a component changes. */
  private record Source(
      BackupSettings settings, ArchivedSystem system, TimelineHistory history, int segmentSize) {}

  /** At this monotonic time, the segments below {@code end} were complete. */
  private record Seen(long end, long nanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - nanos);
    }
  }

  /** Creates the relay. {@code first} returns empty while that repository is unavailable. */
  WalRelay(
      BackupProblems problems,
      Supplier<MemberStatus> status,
      Supplier<Optional<Repository>> first) {
    this.problems = problems;
    this.status = status;
    this.first = first;
  }

  /** Returns the position below which every segment was sent or skipped; empty if it is unknown. */
  Optional<Lsn> sentUntil() {
    return sentUntil;
  }

  /** Returns how long the oldest complete segment has waited. */
  Duration lag() {
    Seen oldest = unsent.peekFirst();
    return oldest == null ? Duration.ZERO : oldest.age();
  }

  /** Makes the relay look for missing segments again. */
  void requestListing() {
    needsListing.set(true);
  }

  /** Returns true once after each backlog. */
  boolean hasJustCaughtUp() {
    return caughtUp.getAndSet(false);
  }

  /**
   * Sends WAL for a few seconds, if this member is the primary.
   *
   * @param stanza empty while the repository is unavailable, or does not accept this database
   */
  void run(Repository repository, Optional<Stanza> stanza) throws InterruptedException {
    try {
      OptionalLong end = observe(repository.settings());
      Source current = source;
      if (end.isEmpty() || current == null) {
        source = null;
        forgetPosition();
        unsent.clear();
        problems.clear(Activity.RELAY);
        return;
      }
      Optional<Stanza> usable =
          stanza.filter(it -> it.current().equals(Optional.of(current.system())));
      // A first backup can take days, and needs all WAL since its start despite any outage.
      boolean keepsStart =
          repository.settings().isBackupRunning()
              && usable.flatMap(it -> oldestBackup(it, current)).isEmpty();
      start = keepsStart ? Math.min(start, end.getAsLong()) : end.getAsLong();
      if (usable.isEmpty()) {
        position = null; // The repository that returns may have other contents.
        problems.clear(Activity.RELAY);
      } else if (failures.mayTry()) {
        send(repository, usable.get(), current, end.getAsLong());
        failures.reset();
        problems.clear(Activity.RELAY);
      }
    } catch (IOException e) {
      position = null; // A part of the last batch may have arrived.
      wasBehind = true;
      failures.postpone();
      String error = Failures.describe(e);
      problems.report(
          Activity.RELAY,
          Finding.warning(
              ProblemCode.SECOND_REPOSITORY_BEHIND,
              "WAL cannot be sent: " + error,
              RepositoryRemedies.of(error)));
    }
  }

  /** Returns the number of the first incomplete segment; empty unless this is a running primary. */
  private OptionalLong observe(BackupSettings settings) throws IOException, InterruptedException {
    Path data = settings.node().postgres().dataDirectory();
    MemberStatus now = status.get();
    if (!isPrimary(now)) {
      return OptionalLong.empty();
    }
    ControlFile control;
    try {
      control = ControlFile.of(data);
    } catch (PostgresException e) {
      return OptionalLong.empty(); // The data directory is being replaced.
    }
    int size = control.segmentSize();
    long end = new LiveFiles(data).completeSegments(now.timeline(), size);
    TimelineHistory history = new TimelineHistory(new Timelines(data).latest(control.timeline()));
    if (history.timeline() != now.timeline()) {
      return OptionalLong.empty(); // The status does not show the promotion yet.
    }
    // A checkpoint removes the marker files together with their segments.
    end =
        Math.max(end, Math.max(history.start().value(), control.checkpoint().lsn().value()) / size);
    Source next =
        new Source(
            settings,
            new ArchivedSystem(control.systemId(), VersionFile.major(data)),
            history,
            size);
    if (!next.equals(source)) {
      source = next;
      forgetPosition();
      unsent.clear();
      failures.reset();
    }
    Seen newest = unsent.peekLast();
    boolean isSent = sentUntil.isPresent() && sentUntil.get().value() / size >= end;
    if (!isSent
        && (newest == null || (newest.end() < end && newest.age().compareTo(NOTABLE_LAG) > 0))) {
      unsent.add(new Seen(end, System.nanoTime()));
    }
    return OptionalLong.of(end);
  }

  private void send(Repository repository, Stanza stanza, Source from, long end)
      throws IOException, InterruptedException {
    RelayPosition current = position;
    if (needsListing.getAndSet(false) || current == null) {
      current = locate(repository, stanza, from);
      position = current;
    }
    Deadline deadline = Deadline.after(RUN_TIME);
    boolean hasMore = true;
    while (hasMore && !deadline.hasPassed()) {
      hasMore = current.advance(repository, end, () -> isPrimary(status.get()));
      long reached = current.reached();
      sentUntil = Optional.of(new Lsn(reached * from.segmentSize()));
      wasBehind |= lag().compareTo(NOTABLE_LAG) > 0;
      unsent.removeIf(it -> it.end() <= reached);
    }
    if (!hasMore && wasBehind) {
      wasBehind = false;
      caughtUp.set(true);
    }
  }

  /**
   * Lists the archive, and sends the history files. WAL from before the oldest backup is omitted.
   */
  private RelayPosition locate(Repository repository, Stanza stanza, Source from)
      throws IOException, InterruptedException {
    WalSources sources =
        new WalSources(
            from.settings().node().postgres().dataDirectory(),
            from.system(),
            from.history(),
            from.segmentSize(),
            first);
    // A backup that has just begun waits for the segment before its start.
    long oldest =
        oldestBackup(stanza, from)
            .map(it -> it.startLsn().value() / from.segmentSize())
            .orElse(Math.max(1, start - 1));
    WalFiles archived = repository.files(stanza, from.system());
    RelayPosition.push(
        repository,
        sources.histories(
            sources.segment(oldest).timeline(),
            archived,
            !stanza.rejectsSecondCopies(from.system())));
    return new RelayPosition(sources, archived, oldest);
  }

  private void forgetPosition() {
    position = null;
    sentUntil = Optional.empty();
  }

  private static Optional<Backup> oldestBackup(Stanza stanza, Source source) {
    return stanza.backups().stream().filter(it -> it.system().equals(source.system())).findFirst();
  }

  private static boolean isPrimary(MemberStatus status) {
    return status.role().equals("primary") && status.ready();
  }
}
