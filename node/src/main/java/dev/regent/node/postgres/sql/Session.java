package dev.regent.node.postgres.sql;

import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.postgresql.copy.CopyDual;
import org.postgresql.copy.CopyOperation;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** A session with a PostgreSQL server. */
public final class Session implements AutoCloseable {
  private final Connection connection;
  private final Runnable end;

  /** Wraps a connection. The action runs once when either side has closed it. */
  Session(Connection connection, Runnable end) {
    this.connection = connection;
    this.end = end;
  }

  /** Returns the PID of the connection's backend process. */
  static long processOf(Connection connection) throws SQLException {
    return connection.unwrap(BaseConnection.class).getQueryExecutor().getBackendPID();
  }

  /** Reads a result. */
  @FunctionalInterface
  public interface Reader<T> {
    T read(ResultSet rows) throws SQLException;

    /** Returns the first column of the first row, or an empty string for NULL or no rows. */
    static String text(ResultSet rows) throws SQLException {
      String value = rows.next() ? rows.getString(1) : null;
      return value == null ? "" : value;
    }

    /** Returns all rows, with an empty string for each NULL. */
    static List<List<String>> texts(ResultSet rows) throws SQLException {
      List<List<String>> all = new ArrayList<>();
      while (rows.next()) {
        List<String> row = new ArrayList<>();
        for (int column = 1; column <= rows.getMetaData().getColumnCount(); column++) {
          row.add(Objects.requireNonNullElse(rows.getString(column), ""));
        }
        all.add(row);
      }
      return all;
    }
  }

  /** Returns the server's major version without running a query. */
  public int majorVersion() throws SQLException {
    return connection.getMetaData().getDatabaseMajorVersion();
  }

  public void run(String sql) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  public <T> T ask(String sql, Reader<T> reader) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return reader.read(rows);
    }
  }

  /**
   * Runs a frequent query. The driver prepares it after a few uses, so the server reuses its plan.
   */
  public <T> T poll(String sql, Reader<T> reader) throws SQLException {
    return ask(sql, reader, new Object[0]);
  }

  /** Runs a query with values for its placeholders. */
  public <T> T ask(String sql, Reader<T> reader, Object... values) throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setObject(i + 1, values[i]);
      }
      try (ResultSet rows = statement.executeQuery()) {
        return reader.read(rows);
      }
    }
  }

  /** Returns the first column of the first row, or an empty string for NULL or no rows. */
  public String text(String sql) throws SQLException {
    return ask(sql, Reader::text);
  }

  /** Returns all rows, with an empty string for each NULL. */
  public List<List<String>> rows(String sql) throws SQLException {
    return ask(sql, Reader::texts);
  }

  /** An action for each row, which may use the session. */
  @FunctionalInterface
  public interface RowVisitor {
    void visit(List<String> row) throws SQLException;
  }

  /**
   * Visits the rows of a result that may be too large for the heap. The server stores the result,
   * so no transaction stays open. After a failure, close the session.
   */
  public void forEachRow(String sql, RowVisitor visitor) throws SQLException {
    run("declare regent_rows no scroll cursor with hold for " + sql);
    List<List<String>> batch;
    do {
      batch = rows("fetch 1000 from regent_rows");
      for (List<String> row : batch) {
        visitor.visit(row);
      }
    } while (!batch.isEmpty());
    run("close regent_rows");
  }

  /** Returns the first column of all rows. */
  public List<String> column(String sql) throws SQLException {
    return rows(sql).stream().map(List::getFirst).toList();
  }

  public boolean isTrue(String sql) throws SQLException {
    return text(sql).equals("t");
  }

  public Lsn lsn(String sql) throws SQLException {
    return Lsn.parse(text(sql));
  }

  public boolean inRecovery() throws SQLException {
    return isTrue("select pg_is_in_recovery()");
  }

  /**
   * Tests whether the server would send WAL from this position: begins to stream, and stops as soon
   * as something arrives. Fails if the server refuses. The session cannot be used afterwards.
   */
  public void stream(Position start) throws SQLException {
    CopyOperation stream =
        connection
            .unwrap(BaseConnection.class)
            .getQueryExecutor()
            .startCopy(
                "START_REPLICATION PHYSICAL %s TIMELINE %d"
                    .formatted(start.lsn(), start.timeline()),
                true);
    if (stream instanceof CopyDual both) {
      both.readFromCopy();
    }
    abort();
  }

  /**
   * Begins to stream with this replication command, and sends messages of the streaming protocol.
   * The session can only be closed afterwards.
   */
  public void sendToWalSender(String command, List<byte[]> messages) throws SQLException {
    CopyDual stream =
        (CopyDual)
            connection.unwrap(BaseConnection.class).getQueryExecutor().startCopy(command, true);
    for (byte[] message : messages) {
      stream.writeToCopy(message, 0, message.length);
    }
    stream.flushCopy();
  }

  /**
   * Returns the server's message without the driver's additions, or else the driver's own message.
   */
  public static String reason(SQLException failure) {
    ServerErrorMessage said =
        failure instanceof PSQLException ours ? ours.getServerErrorMessage() : null;
    return said == null ? Failures.describe(failure) : String.valueOf(said.getMessage());
  }

  /**
   * Whether the same attempt may succeed later. That is so after a lost connection, a conflict with
   * recovery, a lack of resources or a lock, and during a start or a shutdown.
   */
  public static boolean isTemporary(SQLException failure) {
    String state = failure.getSQLState();
    return state == null || state.matches("(08|40|53|57).*|55P03");
  }

  /** Sets the timeout for each answer. */
  public void timeout(Duration timeout) throws SQLException {
    connection.setNetworkTimeout(Runnable::run, Math.toIntExact(timeout.toMillis()));
  }

  /** Closes the connection at once, from any thread. */
  public void abort() {
    try {
      connection.abort(Runnable::run);
    } catch (SQLException e) {
      // It is closed already.
    }
    end.run();
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      // It is closed already.
    }
    end.run();
  }
}
