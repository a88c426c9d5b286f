package dev.regent.node.instance.replication;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.MemberId;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Disconnects replication clients that use a member's {@code application_name}. PostgreSQL
 * recognizes synchronous standbys by that name alone, so such a client could confirm commits (S7).
 */
public final class Impostors {
  private static final Logger LOG = LoggerFactory.getLogger(Impostors.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final Configuration configuration;
  private final PersistentSession session;
  private final AtomicBoolean isCheckQueued = new AtomicBoolean();

  public Impostors(Configuration configuration, PersistentSession session) {
    this.configuration = configuration;
    this.session = session;
  }

  /**
   * Returns a query that disconnects these clients and selects their role names, or null if there
   * are none. The query also matches a client that does not stream yet, or whose name is not in
   * {@code synchronous_standby_names} yet. It ignores the case of names, as PostgreSQL does.
   */
  String query() {
    return """
      select string_agg(usename, ', ') from pg_stat_replication
        where case when usename <> 'replicator'
            and (sync_priority > 0 or application_name ~* '^(%s)_[0-9a-f]{16}$')
          then pg_terminate_backend(pid) end"""
        .formatted(
            configuration.peerNames().stream()
                .map(MemberId::name)
                .collect(Collectors.joining("|")));
  }

  /** Logs the result of {@link #query}. */
  void report(String roles) {
    if (!roles.isEmpty()) {
      LOG.warn(
          "disconnected a replication client with the role {}, because it used a member's"
              + " application_name and could have confirmed commits: change that client's"
              + " application_name",
          roles);
    }
  }

  /**
   * Runs the check in the background, without waiting for the next poll. Call this whenever a WAL
   * sender logs a line. The check then starts before a client can confirm any WAL, because the
   * client must first send several replication commands, and PostgreSQL logs each of them.
   */
  public void checkNow() {
    if (configuration.admitsPhysicalReplication() && isCheckQueued.compareAndSet(false, true)) {
      var unused =
          Calls.run(
                  "checking the names of replication clients",
                  TIMEOUT,
                  () -> report(session.use(this::check)))
              .whenComplete((done, failure) -> isCheckQueued.set(false));
    }
  }

  private String check(Session open) throws SQLException {
    isCheckQueued.set(false); // A line that is logged from now on needs another check.
    return open.poll(query(), Session.Reader::text);
  }
}
