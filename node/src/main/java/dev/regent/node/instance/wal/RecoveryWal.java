package dev.regent.node.instance.wal;

import dev.regent.core.report.Change;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.sql.Checkpoints;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that WAL which a crash recovery would need was deleted from {@code pg_wal}. A running
 * server does not miss it, and a checkpoint makes it unnecessary.
 */
public final class RecoveryWal {
  private static final Logger LOG = LoggerFactory.getLogger(RecoveryWal.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** Selects the first segment after the last checkpoint's start that exists on no timeline. */
  private static final String FIRST_MISSING =
      """
      select '0/0'::pg_lsn + number * size
        from pg_size_bytes(current_setting('wal_segment_size')) size, pg_control_checkpoint(),
          generate_series(div(redo_lsn - '0/0', size), div(case when pg_is_in_recovery()
            then pg_last_wal_replay_lsn() else pg_current_wal_flush_lsn() end - '0/0' - 1, size)) number
       where lpad(to_hex(div(number * size, 4294967296)::int8), 8, '0')
           || lpad(to_hex(mod(number, 4294967296 / size)::int8), 8, '0')
         not in (select lower(substr(name, 9)) from pg_ls_dir('pg_wal') name)
       order by number limit 1""";

  private final Sessions sessions;
  private final PersistentSession session;
  private final Consumer<Change> history;
  private CompletableFuture<?> running = CompletableFuture.completedFuture(null);
  private String reported = "";

  public RecoveryWal(Sessions sessions, PersistentSession session, Consumer<Change> history) {
    this.sessions = sessions;
    this.session = session;
    this.history = history;
  }

  /** Asks twice, because a checkpoint may remove old segments during the first query. */
  public static Optional<String> missing(PersistentSession session)
      throws SQLException, IOException, InterruptedException {
    String position = session.text(FIRST_MISSING);
    return position.isEmpty() || !position.equals(session.text(FIRST_MISSING))
        ? Optional.empty()
        : Optional.of(
            "pg_wal lacks the segment that begins at %s, which a crash recovery needs"
                .formatted(position));
  }

  /** Begins a checkpoint in the background if WAL is missing. Must not be called concurrently. */
  public void keep(Optional<Upstream> primary)
      throws SQLException, IOException, InterruptedException {
    if (!running.isDone()) {
      return;
    }
    String problem = missing(session).orElse("");
    boolean isNew = !problem.equals(reported);
    reported = problem;
    if (problem.isEmpty()) {
      return;
    }
    if (isNew) {
      String sentence = problem + ": running a checkpoint. Never delete files from pg_wal";
      LOG.warn(sentence);
      history.accept(new Change(Change.Kind.FILES, sentence, Map.of("state", "wal-missing")));
    }
    // A delayed standby replays the primary's checkpoint much later, so it asks for only one.
    running =
        Calls.call(
            "a checkpoint for missing WAL", TIMEOUT, () -> checkpoint(primary.filter(it -> isNew)));
  }

  private boolean checkpoint(Optional<Upstream> primary) throws SQLException, IOException {
    try (Session local = sessions.open(TIMEOUT)) {
      if (!local.inRecovery()) {
        local.run("select pg_switch_wal()"); // The current segment may be the missing one.
      } else if (primary.isPresent()) {
        new Checkpoints(sessions).runOn(primary.get());
      }
      local.run("checkpoint");
    }
    return true;
  }
}
