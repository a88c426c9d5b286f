package dev.regent.node.instance.server;

import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.PersistentSession;
import java.io.IOException;
import java.sql.SQLException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out whether PostgreSQL's checkpointer has reloaded the configuration. Until it has, commits
 * do not wait for standbys (S7). The check uses a session that is already open and calls only
 * functions, because a lock on a catalog would block new logins and queries on views.
 *
 * @param session the session that queries the checkpointer's wait event
 * @param process the checkpointer's process
 */
public record Checkpointer(PersistentSession session, ProcessWatch process) {
  private static final Logger LOG = LoggerFactory.getLogger(Checkpointer.class);

  /**
   * Selects the checkpointer's process id if it is in one of two wait events. The checkpointer
   * handles a pending reload before it enters either of them.
   */
  private static final String IDLE_CHECKPOINTER =
      "select pid from pg_stat_get_activity(null) where backend_type = 'checkpointer'"
          + " and wait_event in ('CheckpointerMain', 'CheckpointWriteDelay')";

  /**
   * Whether the checkpointer has reloaded the configuration since the last SIGHUP. The checkpointer
   * must be seen asleep twice in one of the wait events of {@code IDLE_CHECKPOINTER}, because at
   * the first check it may not have handled the signal yet.
   */
  public boolean hasReadConfiguration() throws SQLException, IOException, InterruptedException {
    String process = idlePid();
    return !process.isEmpty() && isIdle(process) && isIdle(process);
  }

  /** Opens the session in advance, because logins may be impossible by the time it is needed. */
  public void prepare() throws InterruptedException {
    try {
      idlePid();
    } catch (SQLException | IOException e) {
      LOG.debug("the checkpointer cannot be watched yet", e);
    }
  }

  private boolean isIdle(String process) throws SQLException, IOException, InterruptedException {
    return Processes.isSleeping(Long.parseLong(process)) && idlePid().equals(process);
  }

  /**
   * Returns the checkpointer's process id if it is idle, otherwise an empty string. After the first
   * call this query reads no catalog.
   */
  private String idlePid() throws SQLException, IOException, InterruptedException {
    return session.text(IDLE_CHECKPOINTER);
  }
}
