package dev.regent.node.postgres.health;

import dev.regent.core.values.Health;
import dev.regent.node.database.config.HostAuthentication;
import dev.regent.node.database.directory.DataFolder;
import dev.regent.node.database.directory.LossMark;
import dev.regent.node.database.programs.LogLine;
import dev.regent.node.database.sql.Session;
import dev.regent.node.database.sql.Sessions;
import dev.regent.node.database.values.Upstream;
import dev.regent.node.postgres.inspection.Inspection;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Checks that a new session can log in and read the catalogs. It logs in to one database after the
 * other, usually every five seconds. After a start, or a suspicious line in the server's log, each
 * probe checks one database until all are done.
 *
 * <p>Only an error from PostgreSQL is a fault. A probe never waits for a login, and a slow login
 * only delays the next one, so neither load nor a lock can be mistaken for damage.
 */
public final class LoginProbe {
  private static final Duration INTERVAL = Duration.ofSeconds(5);

  /**
   * The interval while there is a fault, and the pause between two rounds through all databases.
   */
  private static final Duration SHORT_INTERVAL = Duration.ofSeconds(2);

  /** It is long, because an abandoned login that waits for a lock keeps its connection slot. */
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Stands for the database that the node's own sessions use, with which each round begins. */
  private static final String USUAL = "";

  /** Also reads the catalogs of operators, types, casts and aggregates, as most statements do. */
  private static final String NEXT_DATABASE =
      """
      select coalesce(min(datname::text collate "C"), '') from pg_database
        where datallowconn and not datistemplate and datconnlimit <> -2 and datname::text > ? collate "C"
          and datname::text <> ?""";

  /** The files of {@code pg_authid} and {@code pg_database}, unless they have been rewritten. */
  private static final List<String> LOGIN_CATALOGS = List.of("global/1260", "global/1262");

  private final Sessions sessions;
  private final DataFolder folder;
  private final Path socket;
  private final Postmaster postmaster;
  private final DamagedRelations relations;
  private final DamageHints hints = new DamageHints();
  private final Deadline nextCheck = Deadline.expired(INTERVAL);
  private final Deadline nextUrgentCheck = Deadline.expired(SHORT_INTERVAL);

  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private volatile List<DamageHints.Hint> examined = List.of();
  private volatile String database = USUAL;
  private volatile boolean isRoundWanted = true;
  private volatile boolean isInRound;
  private volatile Optional<Health.Faulty> fault = Optional.empty();

  /** Whether the last login has shown {@link #fault}, instead of ending without a result. */
  private volatile boolean isConfirmed;

  public LoginProbe(
      Sessions sessions,
      DataFolder folder,
      Path socket,
      Postmaster postmaster,
      Supplier<Optional<Upstream>> primary) {
    this.sessions = sessions;
    this.folder = folder;
    this.socket = socket;
    this.relations = new DamagedRelations(folder.data, sessions, primary);
    this.postmaster = postmaster;
    postmaster.onLogLine(this::note);

    postmaster.onExit(
        () -> {
          isConfirmed = false;
          isRoundWanted = true;
          relations.noteExit();
        });
  }

  private void note(LogLine line) {
    if (hints.note(line) || line.endsSessionUnusually()) {
      isRoundWanted = true;
    }
  }

  /**
   * Adds the result of the last login to a probe of the open sessions, and begins the next if due.
   */
  public synchronized Health refine(Health probed) {
    if (probed instanceof Health.Unresponsive || probed instanceof Health.Stopped) {
      return probed;
    }
    boolean isUrgent = isRoundWanted || fault.isPresent() || probed instanceof Health.Faulty;
    boolean isRecent = !nextCheck.hasPassed();
    if (running.isDone() && (isInRound || (isUrgent ? nextUrgentCheck : nextCheck).hasPassed())) {
      running = Calls.repeat("logging in", TIMEOUT, this::check);
    }
    Optional<Health.Faulty> loss = loss();
    if (loss.isPresent()) {
      return loss.get();
    }
    Optional<Health.Faulty> last = fault;
    if (last.isEmpty()) {
      return probed;
    }
    // Until a login has succeeded, a restart or a clone does not count as a repair.
    return isConfirmed && isRecent ? last.get() : new Health.Busy(last.get().reason());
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
    String name = suspect.database().isEmpty() ? sessions.usualDatabase() : suspect.database();
    try (Session session = sessions.open(name, TIMEOUT)) {
      var unused = next(session, USUAL);
      if (suspect.file().isEmpty()) {
        new CommitLog(folder.data).check(session);
        return Optional.of(loss().isEmpty() && identity().isEmpty());
      }
      Optional<String> owner = DamagedRelations.databaseOf(suspect.file(), session);
      return owner.isPresent() ? examineFile(suspect, owner.get()) : Optional.empty();
    } catch (SQLException e) {
      isRoundWanted = true;
      return faultOf(e, name).filter(it -> suspect.file().isEmpty()).map(it -> false);
    }
  }

  private Optional<Boolean> examineFile(Suspect suspect, String owner)
      throws SQLException, IOException {
    try (Session session = sessions.open(owner, TIMEOUT)) {
      DamagedRelations.Verdict verdict = relations.examine(suspect, true, session);
      if (verdict instanceof DamagedRelations.Damaged(Health.Faulty found)) {
        hints.add(new DamageHints.Hint(suspect.file(), "", found.suspect().block()));
        isRoundWanted = true;
        return Optional.of(false);
      }
      return Optional.of(!LossMark.in(folder.data).files().contains(suspect.file()))
          .filter(it -> verdict instanceof DamagedRelations.Intact);
    }
  }

  /** Logs in at once, apart from the regular checks. Blocks. */
  public Optional<Health.Faulty> now() throws IOException, InterruptedException {
    if (fault.isEmpty()) {
      try (Session session = sessions.open(sessions.usualDatabase(), SHORT_INTERVAL)) {
        var unused = next(session, USUAL);
      } catch (SQLException e) {
        faultOf(e, sessions.usualDatabase()).ifPresent(found -> record(Optional.of(found)));
      }
    }
    return loss().or(() -> fault);
  }

  private boolean check() throws IOException, InterruptedException {
    if (isRoundWanted && !isInRound && fault.isEmpty()) {
      isRoundWanted = false;
      isInRound = true;
      database = USUAL;
      beginRound();
    }
    String name = database.equals(USUAL) ? sessions.usualDatabase() : database;
    try (Session session = sessions.open(name, TIMEOUT)) {
      String next = next(session, database);
      new CommitLog(folder.data).check(session);
      Optional<Health.Faulty> found = examineHints(session);
      record(found.isPresent() || !session.inRecovery() ? found : identity());
      advance(next);
    } catch (SQLException e) {
      Optional<Health.Faulty> found = faultOf(e, name);
      if (found.isEmpty() && SessionErrors.isTemporary(e)) {
        isConfirmed = false;
        isRoundWanted = isRoundWanted || isInRound;
        isInRound = false;
      } else {
        record(found);
        advance(afterRejection(name));
      }
    } catch (IOException | RuntimeException e) {
      isInRound = false;
      throw e;
    } finally {
      postponeChecks();
    }
    return true;
  }

  /** Takes the hints and the marked files, to look for them in every database. */
  private void beginRound() throws IOException {
    List<DamageHints.Hint> marked =
        LossMark.allIn(folder.data).stream()
            .filter(DamagedRelations.PATH.asMatchPredicate())
            .map(file -> new DamageHints.Hint(file, "", 0))
            .toList();
    // A mark is removed only by a round that finds its table dropped.
    isRoundWanted = !marked.isEmpty();
    examined.forEach(hints::add); // They remain from a round that was interrupted.
    examined = Stream.concat(marked.stream(), hints.take().stream()).distinct().toList();
  }

  /** Returns the first damaged relation among the hints that concern the session's database. */
  private Optional<Health.Faulty> examineHints(Session session) throws SQLException, IOException {
    for (DamageHints.Hint hint : examined) {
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
          Optional<Health.Faulty> known = fault.filter(it -> it.suspect().file().equals(file));
          if (known.isPresent()) {
            return known;
          }
          hints.add(hint);
          isRoundWanted = true;
        }
      }
    }
    return Optional.empty();
  }

  private String next(Session session, String after) throws SQLException {
    return session.ask(NEXT_DATABASE, Session.Reader::text, after, sessions.usualDatabase());
  }

  /** Skips a database that was dropped or closed since it was chosen. */
  private String afterRejection(String rejected) {
    if (fault.isPresent() || database.equals(USUAL)) {
      return USUAL;
    }
    try (Session session = sessions.open(sessions.usualDatabase(), TIMEOUT)) {
      return next(session, rejected);
    } catch (SQLException e) {
      return USUAL;
    }
  }

  private void record(Optional<Health.Faulty> found) {
    fault = found;
    isConfirmed = true;
    postponeChecks();
  }

  private void postponeChecks() {
    nextCheck.renew();
    nextUrgentCheck.renew();
  }

  /** Moves on to the next database, unless this one has a fault. */
  private void advance(String next) {
    database = fault.isPresent() ? database : next;
    isInRound = isInRound && fault.isEmpty() && !next.equals(USUAL);
    if (fault.isEmpty() && next.equals(USUAL)) {
      examined = List.of();
    }
  }

  /** A standby needs the files that identify its data for a promotion, although it runs without. */
  private Optional<Health.Faulty> identity() throws InterruptedException {
    return new Inspection(folder)
        .damage()
        .map(it -> new Health.Faulty(it.reason(), Health.Extent.FILE, true));
  }

  private Optional<Health.Faulty> faultOf(SQLException failure, String name) throws IOException {
    if (String.valueOf(failure.getSQLState()).startsWith("08")) {
      boolean isDeleted = Files.notExists(socket) && postmaster.acceptsConnections();
      return Optional.of(new Health.Faulty(socket + " was deleted", Health.Extent.SOCKET, false))
          .filter(it -> isDeleted);
    }
    Optional<Health.Faulty> found = SessionErrors.fault(failure);
    if (found.isEmpty()) {
      return SessionErrors.isTemporary(failure) ? Optional.empty() : emptyLoginCatalog();
    }
    return found.map(
        it ->
            acceptsOtherDatabase(name)
                ? new Health.Faulty(
                    "in the database %s: %s".formatted(name, it.reason()),
                    it.extent(),
                    it.ofData(),
                    Suspect.ofDatabase(name))
                : new Health.Faulty(it.reason(), Health.Extent.SERVER, it.ofData()));
  }

  /**
   * Finds a catalog of roles or databases that has lost its rows. PostgreSQL then reports only that
   * the role or the database does not exist.
   */
  private Optional<Health.Faulty> emptyLoginCatalog() throws IOException {
    for (String file : LOGIN_CATALOGS) {
      // PostgreSQL truncates the old file of a rewritten catalog, so only zeros are proof.
      if (new RelationFile(folder.data, file, false, false).beginsWithZeros()) {
        return Optional.of(
            new Health.Faulty(file + " is empty or zeroed", Health.Extent.SERVER, true));
      }
    }
    return Optional.empty();
  }

  private boolean acceptsOtherDatabase(String failed) {
    String other =
        failed.equals(HostAuthentication.MEMBERS_DATABASE)
            ? sessions.usualDatabase()
            : HostAuthentication.MEMBERS_DATABASE;
    try (Session session = sessions.open(other, TIMEOUT)) {
      var unused = next(session, other);
      return true;
    } catch (SQLException e) {
      return false;
    }
  }
}
