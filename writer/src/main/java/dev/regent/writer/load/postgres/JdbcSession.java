package dev.regent.writer.load.postgres;

import dev.regent.writer.ledger.PresentRows;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import org.postgresql.core.BaseConnection;
import org.postgresql.util.HostSpec;

/** A pgjdbc session. */
final class JdbcSession implements Session {
  private static final Duration PROBE_DEADLINE = Duration.ofSeconds(1);
  private static final int FETCH_ROWS = 10_000;
  private static final String UNDEFINED_TABLE = "42P01";

  /** The table deliberately has no unique constraint, so that a duplicate row is visible. */
  private static final String TABLE =
      """
      create table if not exists regent_writes (
        run uuid not null,
        id bigint not null,
        writer int not null,
        written_at timestamptz not null default clock_timestamp());
      create index if not exists regent_writes_run_id on regent_writes (run, id)
      """;

  /** Also selects after how many seconds the server ends a silent session. */
  private static final String ROLE =
      """
      select pg_is_in_recovery(), current_setting('tcp_keepalives_idle')::bigint
        + current_setting('tcp_keepalives_interval')::bigint
          * current_setting('tcp_keepalives_count')::bigint
      """;

  private static final String INSERT =
      "insert into regent_writes (run, id, writer) values (?, ?, ?)";
  private static final String IDS = "select id from regent_writes where run = ?";

  private static final int READ_ROWS = 100;

  /** Also selects the server's role, which may have changed since the last read. */
  private static final String READ =
      """
      select pg_is_in_recovery(),
        (select max(id) from regent_writes where run = ? and id <= ?),
        (select count(*) from regent_writes where run = ? and id > ? and id <= ?)
      """;

  private final Connection connection;
  private final Address host;
  private final PreparedStatement insert;
  private final PreparedStatement read;
  private final SocketTimeout socketTimeout;
  private final Duration backstop;

  /**
   * Takes ownership of the connection. Calls are bounded by the socket timeout, with an additional
   * deadline as a backstop.
   */
  JdbcSession(Connection connection, SocketTimeout socketTimeout) throws SQLException {
    this.connection = connection;
    HostSpec chosen = connection.unwrap(BaseConnection.class).getQueryExecutor().getHostSpec();
    this.host = new Address(chosen.getHost(), chosen.getPort());
    this.insert = connection.prepareStatement(INSERT);
    this.read = connection.prepareStatement(READ);
    this.socketTimeout = socketTimeout;
    this.backstop = socketTimeout.usual().plusSeconds(1);
  }

  @Override
  public Address host() {
    return host;
  }

  @Override
  public CompletionStage<Boolean> isPrimary() {
    return bounded(
        PROBE_DEADLINE,
        () -> {
          try (Statement statement = connection.createStatement();
              ResultSet result = statement.executeQuery(ROLE)) {
            boolean isPrimary = result.next() && !result.getBoolean(1);
            if (isPrimary) {
              socketTimeout.primaryWaits(result.getLong(2));
            }
            return isPrimary;
          }
        });
  }

  @Override
  public CompletionStage<Session> createTable() {
    return bounded(
        backstop,
        () -> {
          try (Statement statement = connection.createStatement()) {
            statement.execute(TABLE);
          }
          return this;
        });
  }

  @Override
  public CompletionStage<Outcome> insert(Row row) {
    Duration timeout = socketTimeout.forWrites();
    return bounded(timeout.plusSeconds(1), () -> send(row, timeout))
        .exceptionally(JdbcSession::outcomeOf);
  }

  private Outcome send(Row row, Duration timeout) throws SQLException {
    connection.setNetworkTimeout(
        Runnable::run, (int) Math.min(timeout.toMillis(), Integer.MAX_VALUE));
    connection.clearWarnings();
    insert.setObject(1, row.run());
    insert.setLong(2, row.id());
    insert.setInt(3, row.writer());
    long began = System.nanoTime();
    int rows = insert.executeUpdate();
    long ended = System.nanoTime();
    long at = System.currentTimeMillis();
    if (rows != 1) {
      return new Outcome.Unknown("the server reports that it inserted " + rows + " rows", true);
    }
    return Classifier.ofWarnings(insert.getWarnings(), connection.getWarnings())
        .orElseGet(() -> new Outcome.Acknowledged(at, ended, Duration.ofNanos(ended - began)));
  }

  private static Outcome outcomeOf(Throwable failure) {
    Throwable cause = Calls.unwrapped(failure);
    return cause instanceof SQLException e
        ? Classifier.ofFailure(e)
        : new Outcome.Unknown(
            cause instanceof TimeoutException ? "timed out" : String.valueOf(cause.getMessage()),
            false);
  }

  @Override
  public CompletionStage<PresentRows> read(UUID run) {
    return Calls.start(
        () -> {
          connection.setAutoCommit(false); // pgjdbc streams rows only within a transaction.
          PresentRows present = new PresentRows();
          try (PreparedStatement ids = connection.prepareStatement(IDS)) {
            ids.setObject(1, run);
            ids.setFetchSize(FETCH_ROWS);
            try (ResultSet result = ids.executeQuery()) {
              while (result.next()) {
                present.add(result.getLong(1));
              }
            }
          } catch (SQLException e) {
            if (!UNDEFINED_TABLE.equals(e.getSQLState())) {
              throw e;
            }
          }
          return present;
        });
  }

  @Override
  public CompletionStage<ReadResult> read(UUID run, long upTo) {
    return bounded(
        backstop,
        () -> {
          read.setObject(1, run);
          read.setLong(2, upTo);
          read.setObject(3, run);
          read.setLong(4, upTo - READ_ROWS);
          read.setLong(5, upTo);
          try (ResultSet result = read.executeQuery()) {
            result.next();
            return new ReadResult(result.getBoolean(1), result.getLong(2), result.getLong(3));
          }
        });
  }

  @Override
  public void close() {
    Calls.background(
        () -> {
          try {
            connection.close();
          } catch (SQLException e) {
            abort(); // The connection could not be closed cleanly.
          }
        });
  }

  @Override
  public void abort() {
    Calls.background(
        () -> {
          try {
            connection.abort(Runnable::run);
          } catch (SQLException e) {
            throw new IllegalStateException("An abort needs no server and cannot fail", e);
          }
        });
  }

  /**
   * Runs a call with a deadline. If it is missed, the session is closed, because it can no longer
   * be used.
   */
  private <T> CompletableFuture<T> bounded(Duration deadline, Calls.Call<T> call) {
    return Calls.within(deadline, Calls.start(call))
        .whenComplete(
            (result, failure) -> {
              if (failure instanceof TimeoutException) {
                abort();
              }
            });
  }
}
