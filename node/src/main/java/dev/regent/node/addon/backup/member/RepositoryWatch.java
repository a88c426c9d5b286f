package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.BackupException.Kind;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.catalog.Stanza;
import dev.regent.node.addon.backup.member.BackupProblems.Activity;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.repository.Scratch;
import dev.regent.node.api.ServerContext;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the backup repository regularly on a data member, and caches the result. On the primary, it
 * also compares the repository with the live data directory.
 */
final class RepositoryWatch {
  private static final Logger LOG = LoggerFactory.getLogger(RepositoryWatch.class);

  private static final Duration BACKUPS_INTERVAL = Duration.ofSeconds(30);

  /**
   * How often the WAL archive is listed. A listing is slow, because the archive has a file for
   * every segment.
   */
  private static final Duration ARCHIVE_INTERVAL = Duration.ofMinutes(5);

  private final BackupProblems problems;
  private final StanzaKeeper keeper;
  private final LiveFiles live;

  /** What fills the second repository; empty for the first, to which PostgreSQL archives. */
  private final Optional<WalRelay> relay;

  /**
   * Schedules the reads of the repository. The interval is short after a change on this member,
   * such as a promotion, and then grows to {@link #BACKUPS_INTERVAL}.
   */
  private final Backoff polling = new Backoff(Duration.ofSeconds(2), BACKUPS_INTERVAL);

  private final Deadline nextListing = Deadline.expired(ARCHIVE_INTERVAL);

  private final NewTablespaces tablespaces = new NewTablespaces();

  private Optional<Situation> situation = Optional.empty();

  /** The position from which WAL was last archived again. Each position gets one attempt. */
  private Optional<Lsn> repeatedFrom = Optional.empty();

  private final Deadline changeGrace = Deadline.after(StanzaKeeper.GRACE);
  private volatile long examinedDiscard;
  private volatile boolean hasUnexaminedDiscard;
  private volatile Optional<Waiting> waiting = Optional.empty();
  private volatile Optional<View> view = Optional.empty();

  /**
   * The repository's content at the time of the last read.
   *
   * @param isOwn whether the stanza's current database system is the one that this member runs
   * @param archivedUntil how far this member had archived its WAL before the archive was listed;
   *     empty on a standby
   * @param lacksTablespace whether the primary has a tablespace that the newest backup lacks
   */
  record View(
      Catalog catalog, boolean isOwn, Optional<Lsn> archivedUntil, boolean lacksTablespace) {}

  /** The facts after whose change the repository is read at once. */
  private record Situation(
      Repository repository,
      String role,
      boolean isReady,
      String copy,
      int timeline,
      Set<String> tablespaces) {}

  /** The segment that {@code archive_command} must archive next, and when it was first seen. */
  record Waiting(String segment, Instant since) {}

  /** Creates the watch. The server is needed only to read, which an arbiter never does. */
  RepositoryWatch(
      BackupProblems problems,
      Path data,
      Supplier<Optional<ServerContext>> server,
      Optional<WalRelay> relay) {
    this.relay = relay;
    this.problems = problems;
    this.keeper =
        new StanzaKeeper(
            problems, new RepositoryRecord(() -> server.get().orElseThrow(), relay.isPresent()));
    this.live = new LiveFiles(data);
  }

  /** Returns the stanza if it was readable at the last attempt, and accepts this member's WAL. */
  Optional<Stanza> usableStanza() {
    return view.filter(it -> it.isOwn() && !problems.has(Activity.READING))
        .map(it -> it.catalog().stanza());
  }

  /** Returns the last view; empty if the repository has not been read. */
  Optional<View> view() {
    return view;
  }

  Optional<Waiting> waiting() {
    return waiting;
  }

  /** Whether pgBackRest has discarded WAL, and the archive could not be listed since. */
  boolean hasUnexaminedDiscard() {
    return hasUnexaminedDiscard;
  }

  /**
   * Whether this member is about to create or upgrade the stanza, or has just done so. {@code
   * archive_command} is expected to fail during that time.
   */
  boolean isPreparingStanza() {
    boolean isAhead = view.filter(View::isOwn).isEmpty() && !changeGrace.hasPassed();
    return !problems.has(Activity.READING)
        && !problems.has(Activity.STANZA)
        && (isAhead || keeper.isPreparing());
  }

  /** Forgets the view, because the repository has changed or is no longer configured. */
  void forget() {
    view = Optional.empty();
  }

  /**
   * Reads the repository if the polling interval has passed, or if the member's role, readiness,
   * data directory, timeline or tablespaces have changed.
   */
  synchronized void poll(Repository repository, MemberStatus status) throws InterruptedException {
    Situation now =
        new Situation(
            repository,
            status.role(),
            status.ready(),
            status.copy(),
            status.timeline(),
            live.tablespaces().keySet());
    if (!situation.equals(Optional.of(now))) {
      situation = Optional.of(now);
      changeGrace.renew();
      polling.reset();
    }
    if (relay.filter(WalRelay::hasJustCaughtUp).isPresent()) {
      read(repository, status, true);
    } else if (polling.mayTry()) {
      polling.postpone();
      read(repository, status, nextListing.hasPassed());
    }
  }

  /** Reads the repository now. Returns empty if that fails. */
  synchronized Optional<View> read(Repository repository, MemberStatus status, boolean listsArchive)
      throws InterruptedException {
    boolean isPrimary = status.role().equals("primary");
    waiting =
        live.oldestWaiting()
            .filter(name -> isPrimary && relay.isEmpty())
            .map(
                name ->
                    waiting
                        .filter(it -> it.segment().equals(name))
                        .orElse(new Waiting(name, Instant.now().truncatedTo(ChronoUnit.SECONDS))));
    long discard = relay.isEmpty() ? live.lastDiscard() : 0;
    try {
      if (repository.settings().discardsWal()) {
        // The limit may have been set after the stop file was written, which would disable it.
        StanzaKeeper.removeStopFile(repository);
      }
      Scratch.deleteAbandoned(repository.settings().folder());
      Optional<ArchivedSystem> own = keeper.ownSystem(repository, status);
      Stanza stanza = repository.stanza();
      Optional<Finding> substitute = keeper.rejectSubstitute(repository, stanza);
      if (substitute.isEmpty()) {
        stanza = own.isEmpty() ? stanza : keeper.use(repository, stanza, own.get(), status);
        // WAL may have been lost while the repository was unavailable.
        boolean mustList =
            listsArchive || discard != examinedDiscard || problems.has(Activity.READING);
        boolean isOwn = own.isPresent() && stanza.current().equals(own);
        view = Optional.of(examine(repository, stanza, isOwn, status, mustList));
        examinedDiscard = discard;
        problems.clear(Activity.READING);
        return view;
      }
      problems.report(Activity.READING, substitute.get());
    } catch (IOException e) {
      if (Kind.LOCKED.matches(e)) {
        polling.reset(); // Retry soon, because archive_command holds the lock only for a moment.
      } else {
        problems.report(Activity.READING, StanzaKeeper.unavailable(Failures.describe(e)));
      }
    } finally {
      hasUnexaminedDiscard = discard != examinedDiscard && view.isPresent();
    }
    return Optional.empty();
  }

  /** Makes the cluster use whichever repository is at the location now. For the primary only. */
  synchronized void startAgain(Repository repository, MemberStatus status)
      throws IOException, InterruptedException {
    ArchivedSystem own =
        keeper
            .ownSystem(repository, status)
            .orElseThrow(() -> new BackupException("PostgreSQL is not ready: see regent status"));
    var unused = keeper.use(repository, repository.stanza(), own, status);
    if (read(repository, status, true).filter(View::isOwn).isEmpty()) {
      throw new BackupException(
          problems
              .get(Activity.STANZA)
              .or(() -> problems.get(Activity.READING))
              .map(Finding::problem)
              .orElse("the repository is busy: run the command again"));
    }
  }

  private View examine(
      Repository repository, Stanza read, boolean isOwn, MemberStatus status, boolean mustList)
      throws IOException, InterruptedException {
    boolean isSource = isOwn && status.role().equals("primary");
    Map<String, Instant> links = isSource ? live.tablespaces() : Map.of();
    Stanza stanza = tablespaces.annotate(repository, read, links);
    boolean lacksTablespace =
        isSource && tablespaces.isAnyMissing(repository, stanza, links.keySet());
    Optional<View> known =
        view.filter(it -> !mustList && it.catalog().stanza().equals(stanza))
            .filter(it -> !it.catalog().ranges().isEmpty())
            // A listing from before a promotion cannot tell lost segments from uploads in progress.
            .filter(it -> !isSource || it.archivedUntil().isPresent() || it.catalog().reachesEnd());
    if (known.isPresent()) {
      return new View(known.get().catalog(), isOwn, known.get().archivedUntil(), lacksTablespace);
    }
    int size = stanza.segmentSize();
    Optional<Lsn> archivedUntil =
        !isSource
            ? Optional.empty()
            : relay.isPresent()
                ? relay.get().sentUntil()
                : live.archivedUntil(status.timeline(), size);
    Catalog catalog = repository.catalog(stanza);
    nextListing.renew();
    Optional<Lsn> reach = catalog.reach();
    boolean lacksWal = archivedUntil.flatMap(until -> reach.filter(until::isAfter)).isPresent();
    if (lacksWal) {
      relay.ifPresent(WalRelay::requestListing);
    }
    // With a limit on the waiting WAL, repeated segments could make pgBackRest discard new ones.
    if (lacksWal
        && relay.isEmpty()
        && !reach.equals(repeatedFrom)
        && !repository.settings().discardsWal()
        && stanza.current().equals(Optional.of(stanza.backups().getLast().system()))
        && live.archiveAgain(status.timeline(), reach.orElseThrow(), size)) {
      LOG.warn("the archive lacks WAL from {} on, so that WAL is archived again", reach.get());
      repeatedFrom = reach;
      archivedUntil = reach;
    }
    return new View(catalog, isOwn, archivedUntil, lacksTablespace);
  }
}
