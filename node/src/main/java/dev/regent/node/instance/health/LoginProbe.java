package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Checks that a new session can log in and read the catalogs, in one database after the other, and
 * examines the relations that the server's log calls damaged.
 *
 * <p>Only an error from PostgreSQL is a fault. A probe never waits for a login, and a slow login
 * only delays the next one, so neither load nor a lock can be mistaken for damage.
 */
public final class LoginProbe {
  /** Logins are expensive, and a client's failed login causes a check anyway. */
  private static final Duration INTERVAL = Duration.ofSeconds(15);

  /** How long the result of a login is trusted. */
  private static final Duration VALIDITY = Duration.ofSeconds(5);

  /** The interval while there is a fault, and the pause between two searches. */
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

  /** A search causes these errors itself, so they must not begin the next one. */
  private static final Pattern UNUSABLE_DATABASE =
      Pattern.compile(
          "database locale is incompatible|could not (?:create|open collator for) locale|conversion between ");

  private sealed interface State {
    /** The database of the next login. */
    String database();
  }

  /** Nothing is suspicious, so one database is checked in each {@link #INTERVAL}. */
  private record Watching(String database) implements State {}

  /** After a start or a suspicious log line, each probe checks one database until all are done. */
  private record Searching(String database) implements State {}

  /**
   * The same database is checked until its fault has gone.
   *
   * @param isConfirmed whether the last login has shown the fault, instead of ending without a
   *     result
   */
  private record Faulted(String database, Health.Faulty fault, boolean isConfirmed)
      implements State {}

  private final DataFolder folder;
  private final Logins logins;
  private final DamagedRelations relations;
  private final DamageHints hints = new DamageHints();
  private final Deadline nextCheck = Deadline.expired(INTERVAL);
  private final Deadline nextUrgentCheck = Deadline.expired(SHORT_INTERVAL);
  private final AtomicReference<State> state = new AtomicReference<>(new Watching(Logins.USUAL));
  private final AtomicBoolean isSearchWanted = new AtomicBoolean(true);
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);

  public LoginProbe(
      Sessions sessions,
      DataFolder folder,
      Path socket,
      Postmaster postmaster,
      Supplier<Optional<Upstream>> primary) {
    this.folder = folder;
    this.logins = new Logins(sessions, folder.data, socket, postmaster);
    this.relations = new DamagedRelations(folder.data, sessions, primary);
    postmaster.onLogLine(this::note);
    postmaster.onExit(
        () -> {
          interrupt();
          isSearchWanted.set(true);
          relations.noteExit();
        });
  }

  private void note(LogLine line) {
    if (hints.note(line)
        || (line.endsSessionUnusually()
            && !UNUSABLE_DATABASE.matcher(line.message()).lookingAt())) {
      isSearchWanted.set(true);
    }
  }

  /**
   * Adds the result of the last login to a probe of the open sessions, and begins the next if due.
   */
  public synchronized Health refine(Health probed) {
    if (probed instanceof Health.Unresponsive || probed instanceof Health.Stopped) {
      return probed;
    }
    boolean isRecent = !nextCheck.hasPassedWithLimit(VALIDITY);
    if (running.isDone() && isDue(probed)) {
      running = Calls.repeat("logging in", Logins.TIMEOUT, this::check);
    }
    Optional<Health.Faulty> loss = loss();
    if (loss.isPresent()) {
      return loss.get();
    }
    if (state.get() instanceof Faulted last) {
      // Until a login has succeeded, a restart or a clone does not count as a repair.
      return last.isConfirmed() && isRecent ? last.fault() : new Health.Busy(last.fault().reason());
    }
    return probed;
  }

  private boolean isDue(Health probed) {
    return switch (current()) {
      case Searching searching -> true;
      case Faulted faulted -> nextUrgentCheck.hasPassed();
      case Watching watching ->
          (isSearchWanted.get() || probed instanceof Health.Faulty ? nextUrgentCheck : nextCheck)
              .hasPassed();
    };
  }

  private boolean check() throws IOException, InterruptedException {
    if (state.get() instanceof Watching watching
        && isSearchWanted.get()
        && state.compareAndSet(watching, new Searching(Logins.USUAL))) {
      beginSearch();
    }
    String database = current().database();
    try (Session session = logins.open(database)) {
      String next = logins.next(session, database);
      new CommitLog(folder.data).check(session);
      Optional<Health.Faulty> found = examineHints(session);
      conclude(found.isPresent() || !session.inRecovery() ? found : identity(), () -> next);
    } catch (SQLException e) {
      Optional<Health.Faulty> found = logins.faultOf(e, database);
      if (found.isEmpty() && Session.isTemporary(e)) {
        interrupt();
      } else {
        conclude(found, () -> logins.afterRejection(database));
      }
    } catch (IOException | RuntimeException e) {
      state.updateAndGet(it -> it instanceof Searching ? new Watching(database) : it);
      throw e;
    } finally {
      postponeChecks();
    }
    return true;
  }

  /** Takes the hints and the marked files, to look for them in every database. */
  private void beginSearch() throws IOException {
    isSearchWanted.set(false);
    List<DamageHints.Hint> marked =
        LossMark.allIn(folder.data).stream()
            .filter(DamagedRelations.PATH.asMatchPredicate())
            .map(file -> new DamageHints.Hint(file, "", 0))
            .toList();
    // A mark is removed only by a search that finds its table dropped.
    isSearchWanted.compareAndSet(false, !marked.isEmpty());
    hints.beginSearch(marked);
  }

  /** Records the result of a login, and moves on to the next database unless there is a fault. */
  private void conclude(Optional<Health.Faulty> found, Supplier<String> nextDatabase) {
    if (found.isPresent()) {
      state.updateAndGet(it -> new Faulted(it.database(), found.get(), true));
      postponeChecks();
      return;
    }
    String next = nextDatabase.get();
    boolean isLast = next.equals(Logins.USUAL);
    state.updateAndGet(
        it -> it instanceof Searching && !isLast ? new Searching(next) : new Watching(next));
    if (isLast) {
      hints.endSearch();
    }
  }

  /** Notes that a login has no result. A search then begins again after a pause. */
  private void interrupt() {
    State before =
        state.getAndUpdate(
            it ->
                it instanceof Faulted last
                    ? new Faulted(last.database(), last.fault(), false)
                    : new Watching(it.database()));
    isSearchWanted.compareAndSet(false, before instanceof Searching);
  }

  private void postponeChecks() {
    nextCheck.renew();
    nextUrgentCheck.renew();
  }

  private Optional<Health.Faulty> fault() {
    return state.get() instanceof Faulted last ? Optional.of(last.fault()) : Optional.empty();
  }

  /** Returns the first damaged relation among the hints that concern the session's database. */
  private Optional<Health.Faulty> examineHints(Session session) throws SQLException, IOException {
    for (DamageHints.Hint hint : hints.searched()) {
      for (String file :
          hint.file().isEmpty()
              ? DamagedRelations.filesOfIndex(hint.index(), session)
              : List.of(hint.file())) {
        DamagedRelations.Verdict verdict =
            relations.examine(Suspect.ofFile(file, hint.block()), false, session);
        if (verdict instanceof DamagedRelations.Damaged(Health.Faulty found)) {
          return Optional.of(found);
        } else if (verdict instanceof DamagedRelations.Undecided) {
          // A known fault remains while it is examined again after a restart.
          Optional<Health.Faulty> known = fault().filter(it -> it.suspect().file().equals(file));
          if (known.isPresent()) {
            return known;
          }
          hints.add(hint);
          isSearchWanted.set(true);
        }
      }
    }
    return Optional.empty();
  }

  /** Logs in at once, apart from the regular checks. Blocks. */
  public Optional<Health.Faulty> now() throws IOException {
    Optional<Health.Faulty> found =
        fault().isEmpty() ? logins.attempt(Logins.USUAL, SHORT_INTERVAL) : Optional.empty();
    if (found.isPresent()) {
      conclude(found, () -> Logins.USUAL);
    }
    return loss().or(this::fault);
  }

  /** Returns the recorded loss of committed rows, if there is one. Needs no session. */
  public Optional<Health.Faulty> loss() {
    try {
      return relations.loss();
    } catch (IOException e) {
      return Optional.of(
          new Health.Faulty(
              "the list of lost files cannot be read: " + Failures.describe(e),
              Health.Extent.FILE,
              true));
    }
  }

  /**
   * Examines the place of another member's fault on this member. Blocks.
   *
   * @return whether the place is intact; empty if that is not known yet
   */
  public Optional<Boolean> examine(Suspect suspect) throws IOException, InterruptedException {
    if (loss().filter(it -> it.suspect().equals(suspect)).isPresent()) {
      return Optional.of(false);
    }
    try (Session session = logins.open(suspect.database())) {
      if (suspect.file().isEmpty()) {
        logins.readCatalogs(session);
        if (suspect.block() != DatabaseVersion.UNKNOWN
            && suspect.block() != DatabaseVersion.of(session)) {
          return Optional.empty();
        }
        new CommitLog(folder.data).check(session);
        return Optional.of(loss().isEmpty() && identity().isEmpty());
      }
      Optional<String> owner = DamagedRelations.databaseOf(suspect.file(), session);
      return owner.isPresent() ? examineFile(suspect, owner.get()) : Optional.empty();
    } catch (SQLException e) {
      isSearchWanted.set(true);
      return logins
          .faultOf(e, suspect.database())
          .filter(it -> suspect.file().isEmpty())
          .map(it -> false);
    }
  }

  private Optional<Boolean> examineFile(Suspect suspect, String owner)
      throws SQLException, IOException {
    try (Session session = logins.open(owner)) {
      DamagedRelations.Verdict verdict = relations.examine(suspect, true, session);
      if (verdict instanceof DamagedRelations.Damaged(Health.Faulty found)) {
        hints.add(new DamageHints.Hint(suspect.file(), "", found.suspect().block()));
        isSearchWanted.set(true);
        return Optional.of(false);
      }
      return Optional.of(!LossMark.in(folder.data).files().contains(suspect.file()))
          .filter(it -> verdict instanceof DamagedRelations.Intact);
    }
  }

  /** A standby needs the files that identify its data for a promotion, although it runs without. */
  private Optional<Health.Faulty> identity() throws InterruptedException {
    return new Inspection(folder)
        .damage()
        .map(it -> new Health.Faulty(it.reason(), Health.Extent.FILE, true));
  }

  private State current() {
    return Objects.requireNonNull(state.get());
  }
}
