package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.member.Problems.Activity;
import dev.regent.node.addon.backup.repository.Catalog;
import dev.regent.node.addon.backup.repository.DatabaseSystem;
import dev.regent.node.addon.backup.repository.PgBackRest;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.addon.backup.repository.Stanza;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.api.PostgresException;
import dev.regent.node.postgres.config.ArchiveCommand;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the backup repository regularly on a data member, and caches the result. On the primary, it
 * also runs {@code stanza-create}, and runs {@code stanza-upgrade} when the cluster has changed to
 * another database system.
 */
final class RepositoryWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryWatch.class);

  private static final Duration BACKUPS_INTERVAL = Duration.ofSeconds(30);

  /**
   * How often the WAL archive is listed. A listing is slow, because the archive has a file for
   * every segment.
   */
  private static final Duration ARCHIVE_INTERVAL = Duration.ofMinutes(5);

  /**
   * How long the creation or upgrade of the stanza may take to have an effect. This includes the
   * minute that PostgreSQL waits before it retries a failed {@code archive_command}.
   */
  private static final Duration STANZA_GRACE = Duration.ofMinutes(2);

  private final Problems problems;

  /**
   * Schedules the reads of the repository. The interval is short after a change on this member,
   * such as a promotion, and then grows to {@link #BACKUPS_INTERVAL}.
   */
  private final Backoff polling = new Backoff(Duration.ofSeconds(2), BACKUPS_INTERVAL);

  private List<Object> situation = List.of();
  private long listedAt;
  private long stanzaSeenAt = System.nanoTime();
  private volatile long situationChangedAt = System.nanoTime();
  private volatile long stanzaChangedAt = System.nanoTime() - STANZA_GRACE.toNanos();
  private volatile Optional<View> view = Optional.empty();

  /**
   * The repository's content at the time of the last read.
   *
   * @param isOwn whether the stanza's current database system is the one that this member runs
   */
  record View(Catalog catalog, boolean isOwn) {}

  RepositoryWatch(Problems problems) {
    this.problems = problems;
  }

  /** Returns the last view; empty if the repository has not been read. */
  Optional<View> view() {
    return view;
  }

  /**
   * Whether this member is about to create or upgrade the stanza, or has just done so. {@code
   * archive_command} is expected to fail during that time.
   */
  boolean isPreparingStanza() {
    long now = System.nanoTime();
    boolean isAhead =
        view.filter(View::isOwn).isEmpty() && now - situationChangedAt < STANZA_GRACE.toNanos();
    return !problems.has(Activity.READING)
        && !problems.has(Activity.STANZA)
        && (isAhead || now - stanzaChangedAt < STANZA_GRACE.toNanos());
  }

  /** Forgets the view, because the repository has changed or is no longer configured. */
  void forget() {
    view = Optional.empty();
  }

  /**
   * Reads the repository if the polling interval has passed, or if the member's role, readiness,
   * data directory or timeline has changed.
   */
  synchronized void poll(Repository repository, MemberStatus status) throws InterruptedException {
    List<Object> now =
        List.of(repository, status.role(), status.ready(), status.copy(), status.timeline());
    if (!now.equals(situation)) {
      situation = now;
      situationChangedAt = System.nanoTime();
      polling.reset();
    }
    if (polling.mayTry()) {
      polling.failed();
      read(repository, status, System.nanoTime() - listedAt >= ARCHIVE_INTERVAL.toNanos());
    }
  }

  /** Reads the repository now. Returns empty if that fails. */
  synchronized Optional<View> read(Repository repository, MemberStatus status, boolean listsArchive)
      throws InterruptedException {
    try {
      Scratch.deleteAbandoned(repository.settings().folder());
      Path data = repository.settings().node().postgres().dataDirectory();
      Optional<DatabaseSystem> own = status.ready() ? system(data) : Optional.empty();
      Stanza stanza = repository.stanza();
      problems.clear(Activity.READING);
      if (own.isPresent()) {
        preventSecondCopies(data, stanza.rejectsSecondCopies(own.get()));
        if (prepare(repository, stanza, own.get(), status)) {
          stanza = repository.stanza();
        }
      }
      Optional<Catalog> known = view.map(View::catalog);
      if (listsArchive
          || known.isEmpty()
          || !known.get().stanza().equals(stanza)
          || known.get().ranges().isEmpty()) {
        known = Optional.of(repository.catalog());
        listedAt = System.nanoTime();
      }
      view = Optional.of(new View(known.get(), own.isPresent() && stanza.current().equals(own)));
      return view;
    } catch (IOException e) {
      problems.report(Activity.READING, unavailable(Failures.describe(e)));
      return Optional.empty();
    }
  }

  /** A standby needs the file too, because it archives its older segments after a promotion. */
  private static void preventSecondCopies(Path data, boolean isNeeded) throws IOException {
    Path file = data.resolve(ArchiveCommand.COMPARE_FIRST);
    if (!isNeeded) {
      Files.deleteIfExists(file);
    } else if (!Files.exists(file)) {
      Durable.write(file, "");
    }
  }

  /**
   * Creates or upgrades the stanza so that it accepts this member's database system, if that is
   * allowed. Returns whether the stanza was changed.
   */
  private boolean prepare(
      Repository repository, Stanza stanza, DatabaseSystem own, MemberStatus status)
      throws IOException, InterruptedException {
    if (stanza.current().equals(Optional.of(own))) {
      stanzaSeenAt = System.nanoTime();
      problems.clear(Activity.STANZA);
      return false;
    }
    if (!status.role().equals("primary")) {
      if (!stanza.exists() && System.nanoTime() - stanzaSeenAt > STANZA_GRACE.toNanos()) {
        problems.report(
            Activity.STANZA,
            unavailable("this member finds no stanza in the backup repository " + repository));
      } else {
        problems.clear(Activity.STANZA);
      }
      return false;
    }
    if (stanza.exists() && !succession(repository, own, status).mayUpgrade(stanza)) {
      problems.report(Activity.STANZA, foreign(repository));
      return false;
    }
    String command = stanza.exists() ? "stanza-upgrade" : "stanza-create";
    try {
      repository.pgBackRest().run(List.of(command));
      stanzaChangedAt = System.nanoTime();
      LOG.info("{}: the backup repository {} accepts this database", command, repository);
      problems.clear(Activity.STANZA);
      return true;
    } catch (IOException e) {
      if (PgBackRest.isLocked(e)) {
        polling.reset(); // Retry soon, because archive_command holds the lock only for a moment.
      } else {
        problems.report(Activity.STANZA, unavailable(Failures.describe(e)));
      }
      return false;
    }
  }

  private static Succession succession(
      Repository repository, DatabaseSystem own, MemberStatus status) throws IOException {
    return new Succession(
        own,
        new TakeoverMark(repository.settings().node().postgres().dataDirectory()).read(),
        system -> status.clusterState().filter(state -> state.hasHad(system)).isPresent(),
        status.clusterState().flatMap(ClusterState::formerSystem).map(it -> it.id()));
  }

  private static Optional<DatabaseSystem> system(Path data) throws InterruptedException {
    try {
      int major = Integer.parseInt(Files.readString(data.resolve("PG_VERSION")).strip());
      return Optional.of(new DatabaseSystem(ControlFile.of(data).systemId(), major));
    } catch (IOException | PostgresException | NumberFormatException e) {
      return Optional.empty(); // The data directory is being replaced.
    }
  }

  private static Finding unavailable(String problem) {
    return Finding.warning(
        ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE,
        problem,
        "make the same repository readable and writable on every data member; until then, this"
            + " member cannot archive WAL or restore");
  }

  private static Finding foreign(Repository repository) {
    return Finding.warning(
        ProblemCode.BACKUP_REPOSITORY_FOREIGN,
        "the backup repository %s belongs to another cluster, so this one is not backed up"
            .formatted(repository),
        "to recover the other cluster's data, use regent restore; to back up this cluster, set"
            + " regent.backup.stanza to another name");
  }
}
