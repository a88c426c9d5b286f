package dev.regent.node.instance.server;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.ConnectionCheck;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Makes the running server reload its configuration, and verifies that. Needs no login. */
public record Reload(
    DataFolder folder,
    Postmaster postmaster,
    ConnectionCheck connection,
    PersistentSession orders,
    Commands commands) {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * How long to wait for an open session to show the new value. After that, the value is read with
   * {@code postgres -C}, which is slower.
   */
  private static final Duration SESSION_WAIT = Duration.ofMillis(50);

  /**
   * Makes the server reload its configuration files, and verifies that the given setting then has
   * the given value. The caller must already have written that value to the files. When this
   * returns, the postmaster and all new processes use the value, and all other processes have been
   * signalled.
   *
   * <p>The postmaster reads the files and signals its children before it accepts the next
   * connection, so a new connection proves that it has reloaded. However, the postmaster keeps its
   * old settings if the files are invalid. So the value is also checked through an open session or
   * with {@code postgres -C}.
   */
  public void until(String setting, String value) throws Exception {
    postmaster.reload();
    if (connection.begin(TIMEOUT) != ConnectionCheck.Outcome.ANSWERED) {
      throw new PostgresException("PostgreSQL accepts no new connection after a reload");
    }
    if (!isShown(setting, value)
        && !new OfflineSettings(commands, folder.data).value(setting).equals(value)) {
      throw new PostgresException(
          ("PostgreSQL has not applied the new %s after a reload: its log says which"
                  + " setting is wrong")
              .formatted(setting));
    }
  }

  /** Requests a reload without waiting for it. */
  public void request() throws IOException, InterruptedException {
    postmaster.reload();
  }

  private boolean isShown(String setting, String value) throws InterruptedException {
    if (!postmaster.acceptsConnections()) {
      return false;
    }
    try {
      return Calls.call(
              "reading " + setting, TIMEOUT, () -> orders.text("show " + setting).equals(value))
          .get(SESSION_WAIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      return false;
    }
  }
}
