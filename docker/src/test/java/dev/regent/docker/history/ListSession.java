package dev.regent.docker.history;

import dev.regent.docker.Member;
import dev.regent.docker.history.Transaction.Access;
import dev.regent.docker.history.Transaction.Append;
import dev.regent.docker.history.Transaction.Outcome;
import dev.regent.docker.history.Transaction.Read;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Runs SERIALIZABLE transactions on one member. Any server that acts as a primary gets them,
 * including one that should have been fenced.
 */
final class ListSession implements AutoCloseable {
  static final String TABLES =
      """
      drop table if exists list;
      create table list (key int primary key, elements int[] not null);
      grant all on list to app""";

  private static final String APPEND =
      """
      insert into list (elements, key) values (array[?], ?)
      on conflict (key) do update set elements = list.elements || excluded.elements""";
  private static final String READ = "select elements from list where key = ?";
  private static final String SERIALIZATION_FAILURE = "40001";

  private final String url;
  private final Supplier<String> password;
  private @Nullable Connection connection;

  ListSession(Member member, Supplier<String> password) {
    // The socket timeout outlasts a freeze, so that sessions are still open when the member
    // resumes.
    url =
        "jdbc:postgresql://127.0.0.1:%d/app?connectTimeout=2&loginTimeout=3&socketTimeout=20"
            .formatted(member.postgresPort());
    this.password = password;
  }

  /** Runs these accesses, and fills in the values of the reads. Empty unless a primary answers. */
  Optional<Transaction> run(int id, Supplier<List<Access>> planned) {
    Connection open;
    try {
      open = connect();
      if (isStandby(open)) {
        return Optional.empty();
      }
    } catch (SQLException e) {
      close();
      return Optional.empty();
    }
    long began = System.nanoTime();
    List<Access> sent = new ArrayList<>();
    Outcome outcome = Outcome.ABORTED;
    try (Statement statement = open.createStatement()) {
      statement.execute("set transaction isolation level serializable");
      for (Access access : planned.get()) {
        sent.add(access);
        sent.set(sent.size() - 1, execute(open, access));
      }
      outcome = Outcome.UNKNOWN;
      open.commit();
      outcome = Outcome.COMMITTED;
    } catch (SQLException e) {
      if (SERIALIZATION_FAILURE.equals(e.getSQLState())) {
        outcome = Outcome.ABORTED;
        rollBack(open);
      } else {
        close();
      }
    }
    return Optional.of(new Transaction(id, outcome, began, System.nanoTime(), List.copyOf(sent)));
  }

  private static Access execute(Connection open, Access access) throws SQLException {
    if (access instanceof Append append) {
      try (PreparedStatement statement = open.prepareStatement(APPEND)) {
        statement.setInt(1, append.value());
        statement.setInt(2, append.key());
        statement.executeUpdate();
        return append;
      }
    }
    try (PreparedStatement statement = open.prepareStatement(READ)) {
      statement.setInt(1, access.key());
      try (ResultSet row = statement.executeQuery()) {
        return new Read(
            access.key(), row.next() ? List.of((Integer[]) row.getArray(1).getArray()) : List.of());
      }
    }
  }

  private Connection connect() throws SQLException {
    if (connection == null) {
      connection = DriverManager.getConnection(url, "app", password.get());
      connection.setAutoCommit(false);
    }
    return connection;
  }

  /** A standby would reject every transaction, and fill its log with the errors. */
  private static boolean isStandby(Connection open) throws SQLException {
    if ("off".equals(open.unwrap(PGConnection.class).getParameterStatus("in_hot_standby"))) {
      return false;
    }
    // The server reports a promotion with its next answer.
    try (Statement statement = open.createStatement()) {
      statement.execute("select 1");
      open.rollback();
      return true;
    }
  }

  private void rollBack(Connection open) {
    try {
      open.rollback();
    } catch (SQLException e) {
      close();
    }
  }

  @Override
  public void close() {
    try {
      if (connection != null) {
        connection.close();
      }
    } catch (SQLException e) {
      // The connection was already lost.
    }
    connection = null;
  }
}
