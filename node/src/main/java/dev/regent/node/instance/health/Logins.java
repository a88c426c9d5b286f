package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Logs in to the server's databases, and finds out which fault a failed login shows. Blocks. */
record Logins(Sessions sessions, Path data, Path socket, Postmaster postmaster) {
  /** It is long, because an abandoned login that waits for a lock keeps its connection slot. */
  static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Stands for the database that the node's own sessions use, with which each round begins. */
  static final String USUAL = "";

  /** Also reads the catalogs of operators, types, casts and aggregates, as most statements do. */
  private static final String NEXT_DATABASE =
      """
      select coalesce(min(datname::text collate "C"), '') from pg_database
        where datallowconn and not datistemplate and datconnlimit <> -2 and datname::text > ? collate "C"
          and datname::text <> ?""";

  /** The files of {@code pg_authid} and {@code pg_database}, unless they have been rewritten. */
  private static final List<String> LOGIN_CATALOGS = List.of("global/1260", "global/1262");

  Session open(String database) throws SQLException {
    return sessions.open(name(database), TIMEOUT);
  }

  /** Returns the database that follows this one in a round, or {@link #USUAL} after the last. */
  String next(Session session, String database) throws SQLException {
    return session.ask(NEXT_DATABASE, Session.Reader::text, database, sessions.usualDatabase());
  }

  /** Logs in to the database, reads its catalogs, and returns the fault that this shows. */
  Optional<Health.Faulty> attempt(String database, Duration timeout) throws IOException {
    try (Session session = sessions.open(name(database), timeout)) {
      var unused = next(session, database);
      return Optional.empty();
    } catch (SQLException e) {
      return faultOf(e, database);
    }
  }

  /** Skips a database that was dropped or closed since it was chosen. */
  String afterRejection(String database) {
    if (database.equals(USUAL)) {
      return USUAL;
    }
    try (Session session = open(USUAL)) {
      return next(session, database);
    } catch (SQLException e) {
      return USUAL;
    }
  }

  private String name(String database) {
    return database.equals(USUAL) ? sessions.usualDatabase() : database;
  }

  Optional<Health.Faulty> faultOf(SQLException failure, String database) throws IOException {
    String name = name(database);
    if (String.valueOf(failure.getSQLState()).startsWith("08")) {
      boolean isDeleted = Files.notExists(socket) && postmaster.acceptsConnections();
      return Optional.of(new Health.Faulty(socket + " was deleted", Health.Extent.SOCKET, false))
          .filter(it -> isDeleted);
    }
    Optional<Health.Faulty> found = SessionErrors.fault(failure);
    if (found.isEmpty()) {
      return PersistentSession.isTemporary(failure) ? Optional.empty() : emptyLoginCatalog();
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
      if (new RelationFile(data, file, false, false).beginsWithZeros()) {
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
