package dev.regent.node.instance.server;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.Lsn;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds and reports the queries that block WAL replay on a standby (recovery conflicts).
 *
 * <p>If the standby is not receiving WAL, those queries are also terminated, because PostgreSQL
 * neither promotes nor reconnects before it has replayed all its WAL. Lowering {@code
 * max_standby_streaming_delay} would not help, because PostgreSQL does not reload that setting
 * while it waits for a query.
 */
public final class ReplayConflicts {
  private static final Logger LOG = LoggerFactory.getLogger(ReplayConflicts.class);

  /**
   * How long replay must be blocked before the query is reported. This is longer than Regent's
   * default {@code max_standby_streaming_delay}, after which PostgreSQL cancels the query itself.
   */
  private static final Duration REPORT_AFTER = Duration.ofSeconds(2);

  /**
   * How long replay must be blocked before the queries are terminated. This is short, because
   * clients or commits may be waiting for this standby.
   */
  private static final Duration TERMINATE_AFTER = Duration.ofMillis(200);

  private static final Duration TIMEOUT = Duration.ofSeconds(1);
  private static final int MAX_QUERY_LENGTH = 100;

  /**
   * Matches a query's text from the first possible literal or comment to the end. That part is
   * hidden, because it may be confidential and the status can be read without authentication.
   */
  private static final Pattern SENSITIVE = Pattern.compile("(?s)(['$]|--|/\\*|\\b\\d).*");

  /**
   * Selects the sessions that may block replay, the most likely one first. PostgreSQL shows which
   * session holds a conflicting lock, but not which one holds a conflicting snapshot or buffer pin.
   * For those two kinds of conflict, every session with a snapshot is selected.
   */
  private static final String BLOCKERS =
      """
      select blocker.pid, blocker.usename, blocker.datname, blocker.query
        from pg_stat_activity replay, pg_stat_activity blocker
        where replay.backend_type = 'startup' and blocker.backend_type = 'client backend'
          and blocker.usename <> 'regent' and blocker.pid <> pg_backend_pid()
          and case when replay.wait_event_type = 'Lock' then blocker.pid in (
              select held.pid from pg_locks wanted join pg_locks held using (database, relation)
                where wanted.pid = replay.pid and not wanted.granted and held.granted)
            else replay.wait_event in ('RecoveryConflictSnapshot', 'BufferPin', 'BufferCleanup')
              and blocker.backend_xmin is not null end
        order by age(blocker.backend_xmin) desc nulls last, blocker.xact_start""";

  private final Postmaster postmaster;
  private final ServerWatch server;
  private final PersistentSession session;
  private final LowerLimits limits;

  /** Stays true, because WAL from the archive may still be waiting after a change to streaming. */
  private boolean hasUsedArchive;

  private Lsn replayed = Lsn.ZERO;
  private final Deadline stalled = Deadline.after(REPORT_AFTER);
  private CompletableFuture<Void> check = CompletableFuture.completedFuture(null);
  private volatile Optional<Finding> finding = Optional.empty();

  public ReplayConflicts(
      Postmaster postmaster, ServerWatch server, PersistentSession session, LowerLimits limits) {
    this.postmaster = postmaster;
    this.server = server;
    this.session = session;
    this.limits = limits;
  }

  /** The query that blocked replay at the last check. Does not run a query. */
  public Optional<Finding> finding() {
    return postmaster.runs() ? finding : Optional.empty();
  }

  /**
   * Records the server's state, and starts a check in the background if replay has stalled.
   *
   * @param usesArchive whether this member is configured to read WAL from the archive. PostgreSQL
   *     does not show how much of that WAL is waiting, so replay may be behind at any time
   */
  public synchronized void seen(ReplicationView view, boolean usesArchive) {
    hasUsedArchive |= usesArchive;
    boolean isBehind =
        view.inRecovery()
            && (hasUsedArchive || view.lsn().isAfter(view.replayed()))
            && postmaster.acceptsConnections();
    if (!isBehind || !view.replayed().equals(replayed)) {
      replayed = view.replayed();
      stalled.renew();
      finding = Optional.empty();
      return;
    }
    Duration patience = view.receiving() ? REPORT_AFTER : TERMINATE_AFTER;
    if (stalled.hasPassedWithLimit(patience) && check.isDone()) {
      stalled.renew();
      // The replayed position is unknown if the server does not answer queries.
      boolean answers = !replayed.equals(Lsn.ZERO);
      check =
          Calls.run(
              "looking for queries that block replay",
              TIMEOUT,
              view.receiving()
                  ? this::report
                  : answers ? this::terminateBlockers : this::terminateBusySessions);
    }
  }

  private void report() throws Exception {
    limits.restartIfInsufficient(session);
    finding = session.rows(BLOCKERS).stream().findFirst().map(ReplayConflicts::describe);
  }

  private static Finding describe(List<String> blocker) {
    String query = SENSITIVE.matcher(blocker.get(3)).replaceFirst("…").replaceAll("\\s+", " ");
    return Finding.warning(
            ProblemCode.REPLAY_BLOCKED,
            ("WAL replay waits for session %s of role %s in database %s, so queries on"
                    + " this standby see old data. The session's query is: %s")
                .formatted(
                    blocker.get(0),
                    blocker.get(1),
                    blocker.get(2),
                    PlainText.of(query, MAX_QUERY_LENGTH)),
            "wait for the query, or run select pg_terminate_backend(%s) on this standby"
                .formatted(blocker.get(0)))
        .withDetails(Map.of("pid", blocker.get(0)));
  }

  private void terminateBlockers() throws Exception {
    // The query checks again that no WAL receiver is streaming, because the last poll ignores a WAL
    // receiver that has only just started.
    String query =
        """
        select string_agg(pid::text, ', ') from (%s offset 0) blockers
          where case when not exists(select from pg_stat_wal_receiver where status = 'streaming')
            then pg_terminate_backend(pid) end"""
            .formatted(BLOCKERS);
    logTermination(session.text(query));
  }

  /** Without a login the blockers are unknown, so every session that is not idle is terminated. */
  private void terminateBusySessions() {
    if (server.receives() || server.replay().at().filter(ProcessTitles::isWaiting).isEmpty()) {
      return;
    }
    ProcessTitles titles = new ProcessTitles(postmaster.titles());
    List<ProcessHandle> busy =
        postmaster
            .children()
            .filter(child -> Processes.title(child).filter(titles::isBusySession).isPresent())
            .toList();
    busy.forEach(ProcessHandle::destroy);
    logTermination(
        busy.stream().map(child -> Long.toString(child.pid())).collect(Collectors.joining(", ")));
  }

  private static void logTermination(String pids) {
    if (!pids.isEmpty()) {
      LOG.warn(
          "terminated the sessions {}, because they blocked WAL replay while this standby"
              + " had to reconnect or be promoted",
          pids);
    }
  }
}
