package dev.regent.node.postgres.health;

import dev.regent.core.values.Health;
import dev.regent.node.database.config.HostAuthentication;
import dev.regent.node.database.directory.DataFolder;
import dev.regent.node.database.programs.LogLine;
import dev.regent.node.database.sql.Session;
import dev.regent.node.database.sql.Sessions;
import dev.regent.node.postgres.inspection.Inspection;
import dev.regent.node.postgres.process.Calls;
import dev.regent.node.postgres.process.Postmaster;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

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

  private final Sessions sessions;
  private final DataFolder folder;
  private final Path socket;
  private final Postmaster postmaster;
  private final DamagedRelations relations;
  private final Deadline nextCheck = Deadline.expired(INTERVAL);
  private final Deadline nextUrgentCheck = Deadline.expired(SHORT_INTERVAL);

  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private volatile String database = USUAL;
  private volatile boolean isRoundWanted = true;
  private volatile boolean isInRound;
  private volatile Optional<Health.Faulty> fault = Optional.empty();

  /** Whether the last login has shown {@link #fault}, instead of ending without a result. */
  private volatile boolean isConfirmed;

  public LoginProbe(Sessions sessions, DataFolder folder, Path socket, Postmaster postmaster) {
    this.sessions = sessions;
    this.folder = folder;
    this.socket = socket;
    this.relations = new DamagedRelations(folder.data);
    this.postmaster = postmaster;
    postmaster.onLogLine(this::note);
    postmaster.onLogLine(new LostCommitLog(folder.data)::note);
    postmaster.onExit(
        () -> {
          isConfirmed = false;
          isRoundWanted = true;
          relations.noteExit();
        });
  }

  private void note(LogLine line) {
    if (relations.note(line) || line.endsSessionUnusually()) {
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
    Optional<Health.Faulty> last = fault;
    if (last.isEmpty()) {
      return probed;
    }
    // Until a login has succeeded, a restart or a clone does not count as a repair.
    return isConfirmed && isRecent ? last.get() : new Health.Busy(last.get().reason());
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
    return fault;
  }

  private boolean check() throws IOException, InterruptedException {
    if (isRoundWanted && !isInRound && fault.isEmpty()) {
      isRoundWanted = false;
      isInRound = true;
      database = USUAL;
      relations.beginRound();
    }
    String name = database.equals(USUAL) ? sessions.usualDatabase() : database;
    try (Session session = sessions.open(name, TIMEOUT)) {
      String next = next(session, database);
      Optional<Health.Faulty> found = relations.check(session);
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
      relations.endRound();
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
      return Optional.of(new Health.Faulty(socket + " was deleted", Health.Extent.FILE, false))
          .filter(it -> isDeleted);
    }
    Optional<Health.Faulty> found = SessionErrors.fault(failure);
    if (found.isEmpty()) {
      return SessionErrors.isTemporary(failure)
          ? Optional.empty()
          : relations
              .emptyLoginCatalog()
              .map(
                  file ->
                      new Health.Faulty(file + " is empty or zeroed", Health.Extent.SERVER, true));
    }
    return found.map(
        it ->
            acceptsOtherDatabase(name)
                ? new Health.Faulty(
                    "in the database %s: %s".formatted(name, it.reason()), it.extent(), it.ofData())
                : new Health.Faulty(it.reason(), Health.Extent.SERVER, it.ofData()));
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
