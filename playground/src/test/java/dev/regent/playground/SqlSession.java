package dev.regent.playground;

import dev.regent.playground.cluster.Member;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLWarning;
import java.sql.Statement;
import java.util.Optional;

/** A client of one member's PostgreSQL, whether or not that is the primary. */
final class SqlSession implements AutoCloseable {
  private final Connection connection;

  private SqlSession(Connection connection) {
    this.connection = connection;
  }

  static SqlSession of(Member member, Path passwordFile) throws SQLException {
    return of(member, "app", "app", read(passwordFile));
  }

  /** Creates a client that finds the primary through the URL. */
  static SqlSession by(String url, Path passwordFile) throws SQLException {
    return new SqlSession(DriverManager.getConnection(url, "app", read(passwordFile)));
  }

  /** Creates a superuser client. Its password file is next to the application's. */
  static SqlSession superuser(Member member, String database, Path passwordFile)
      throws SQLException {
    return of(member, database, "postgres", read(passwordFile.resolveSibling("superuser")));
  }

  static SqlSession of(Member member, String database, String user, String password)
      throws SQLException {
    // With a timeout, an unanswered query fails the test instead of hanging it.
    String url =
        "jdbc:postgresql://%s/%s?socketTimeout=180".formatted(member.postgresAddress(), database);
    return new SqlSession(DriverManager.getConnection(url, user, password));
  }

  private static String read(Path file) {
    try {
      return Files.readString(file).strip();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the first value of the first statement's result, or else an empty string. */
  String run(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      return statement.execute(sql) && statement.getResultSet().next()
          ? String.valueOf(statement.getResultSet().getString(1))
          : "";
    }
  }

  /** Runs the statement with a deadline, at which the driver sends a cancel request. */
  Optional<SQLWarning> runUntil(int seconds, String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.setQueryTimeout(seconds);
      statement.execute(sql);
      return Optional.ofNullable(statement.getWarnings());
    }
  }

  /** The first column of the first row. */
  String text(String sql) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getString(1);
    }
  }

  @Override
  public void close() throws SQLException {
    connection.close();
  }
}
