package dev.regent.node.postgres.background;

import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.runtime.Lines;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.protocol.text.PlainText;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * A superuser's session in a {@code psql} process, for statements that can execute a client's code.
 * The notices go to {@code /dev/null}, and the node keeps one line for each statement. Unlike the
 * node's own sessions, it uses the database's settings, as autovacuum does. Not thread-safe.
 *
 * <p>{@code psql} interprets the SQL, so it must be Regent's own text. Refer to objects by OID.
 */
public final class PsqlSession implements AutoCloseable {
  public static final String PROGRAM = "psql";

  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final int MAX_ANSWER_LENGTH = 500;
  private static final String SUCCESS = "00000";
  private static final String CONNECTION_FAILURE = "08006";
  private static final String RAISED = "P0001";

  /** Runs several times a second during a statement. If it throws, close the session. */
  @FunctionalInterface
  public interface Watch {
    void check() throws SQLException;
  }

  /** Begins each answer. It is random, because an error message can contain any line. */
  private final String marker = UUID.randomUUID() + " ";

  private final BlockingQueue<String> answers = new ArrayBlockingQueue<>(1);
  private final RunningProgram psql;
  private final Watch watch;

  /**
   * Starts the program, unless the database is locked. A failed login makes the first statement
   * fail.
   */
  public PsqlSession(
      Sessions sessions, Commands programs, String database, String applicationName, Watch watch)
      throws SQLException, IOException {
    this.watch = watch;
    new AllDatabases(sessions).requireUnlocked(database, TIMEOUT);
    // Only a URI passes every name unchanged, whatever the locale is.
    String name =
        HexFormat.of().withPrefix("%").formatHex(database.getBytes(StandardCharsets.UTF_8));
    psql =
        programs
            .program(List.of(PROGRAM, "-XAtqw", "--dbname=postgresql:///" + name))
            .with(sessions.clientEnvironment(applicationName))
            .output(new Lines(this::read))
            .errors(Redirect.DISCARD)
            .start();
  }

  private void read(String line) {
    if (line.startsWith(marker)) {
      var unused = answers.offer(line.substring(marker.length()));
    }
  }

  public void run(String sql) throws SQLException, InterruptedException {
    var unused = exchange(sql + ";");
  }

  /** Runs the statements that the query returns. */
  public void runSelected(String query) throws SQLException, InterruptedException {
    var unused = exchange(query + " \\gexec");
  }

  /** Returns the beginning of a query's only value, or an empty string for NULL or no rows. */
  public String text(String query) throws SQLException, InterruptedException {
    return exchange("select coalesce((%s)::text, '') as value \\gset".formatted(query));
  }

  private String exchange(String command) throws SQLException, InterruptedException {
    try {
      psql.send(
          """
          \\set LAST_ERROR_SQLSTATE %s
          \\set LAST_ERROR_MESSAGE ''
          \\set value ''
          %s
          \\echo %s:LAST_ERROR_SQLSTATE:LAST_ERROR_MESSAGE:value
          """
              .formatted(SUCCESS, command, marker));
    } catch (IOException e) {
      throw new SQLException("the session of psql has ended", CONNECTION_FAILURE, e);
    }
    String answer = null;
    while (answer == null) {
      if (!psql.isRunning()) {
        throw new SQLException("the session of psql has ended", CONNECTION_FAILURE);
      }
      watch.check();
      answer = answers.poll(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }
    if (answer.length() < SUCCESS.length()) { // The errors of libpq have no SQLSTATE.
      throw new SQLException("the session of psql has failed", CONNECTION_FAILURE);
    }
    String state = answer.substring(0, SUCCESS.length());
    String text = PlainText.of(answer.substring(SUCCESS.length()), MAX_ANSWER_LENGTH);
    if (!state.equals(SUCCESS)) {
      // A function can raise any SQLSTATE, but psql would not have answered without its session.
      SQLException failure = new SQLException(text, state);
      throw PersistentSession.hasEnded(failure) ? new SQLException(text, RAISED) : failure;
    }
    return text;
  }

  /** Kills the program. The server notices that, and ends a running statement. */
  @Override
  public void close() {
    psql.kill();
    psql.close();
  }
}
