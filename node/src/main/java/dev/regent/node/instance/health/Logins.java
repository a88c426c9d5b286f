package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/** Logs in to the server's databases, and finds out which fault a failed login shows. Blocks. */
record Logins(Sessions sessions, Path data, Path socket, Postmaster postmaster) {
  /** It is long, because an abandoned login that waits for a lock keeps its connection slot. */
  static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Stands for the database that the node's own sessions use, with which each round begins. */
  static final String USUAL = "";

  /**
   * Also reads the catalogs of operators, types, casts and aggregates, as most statements do. The
   * names are in hexadecimal, because they may have any encoding. A login would wait for a database
   * that is being renamed, moved or dropped.
   */
  private static final String NEXT_DATABASE =
      """
      select coalesce(min(hex collate "C"), '')
        from pg_database, encode(replace(datname, chr(92), repeat(chr(92), 2))::bytea, 'hex') hex
        where datallowconn and not datistemplate and datconnlimit <> -2 and hex > ? collate "C" and hex <> ?
          and\s"""
          + AllDatabases.IS_NOT_LOCKED;

  /** The files of {@code pg_authid} and {@code pg_database}, unless they have been rewritten. */
  private static final List<String> LOGIN_CATALOGS = List.of("global/1260", "global/1262");

  Session open(String database) throws SQLException {
    return sessions.open(name(database), TIMEOUT);
  }

  /** Returns the database that follows this one in a round, or {@link #USUAL} after the last. */
  String next(Session session, String database) throws SQLException {
    String hex = hex(database);
    while (true) {
      hex = session.ask(NEXT_DATABASE, Session.Reader::text, hex, hex(sessions.usualDatabase()));
      String name = new String(HexFormat.of().parseHex(hex), StandardCharsets.UTF_8);
      if (hex(name).equals(hex)) { // The driver cannot send a name that is not valid UTF-8.
        return name;
      }
    }
  }

  private static String hex(String name) {
    return HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8));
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
      return Session.isTemporary(failure) ? Optional.empty() : emptyLoginCatalog();
    }
    for (String other : List.of(HostAuthentication.MEMBERS_DATABASE, sessions.usualDatabase())) {
      if (other.equals(name)) {
        continue;
      }
      try (Session session = sessions.open(other, TIMEOUT)) {
        var unused = next(session, other);
        // A client chooses the locale of its database, so MissingLocales only reports that.
        return found.get().ofData() ? faultOfOneDatabase(name, session) : Optional.empty();
      } catch (SQLException e) {
        if (Session.isTemporary(e)) { // A client can use up the connections.
          return Optional.empty();
        }
      }
    }
    return found.map(it -> new Health.Faulty(it.reason(), Health.Extent.SERVER, it.ofData()));
  }

  /** Reads the catalogs that a login and the examination of a relation need. */
  void readCatalogs(Session session) throws SQLException {
    var unused = next(session, USUAL);
    session.run(
        "select (select max(relpages) from pg_class), (select bool_and(indisvalid) from pg_index)");
  }

  /** Logs in again, to be sure which version of the database has the fault. */
  private Optional<Health.Faulty> faultOfOneDatabase(String name, Session other)
      throws SQLException {
    long version = DatabaseVersion.of(name, other);
    try (Session session = sessions.open(name, TIMEOUT)) {
      readCatalogs(session);
      return Optional.empty();
    } catch (SQLException e) {
      boolean isSame =
          version != DatabaseVersion.UNKNOWN && version == DatabaseVersion.of(name, other);
      return SessionErrors.fault(e)
          .filter(it -> isSame && it.ofData())
          .map(
              it ->
                  new Health.Faulty(
                      "in the database %s: %s".formatted(name, it.reason()),
                      it.extent(),
                      true,
                      Suspect.ofDatabase(name, version)));
    }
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
}
