package dev.regent.node.instance.replication;

import dev.regent.node.instance.catalog.CommitLevels;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes subscriptions commit with the same guarantees as clients. PostgreSQL creates subscriptions
 * with {@code synchronous_commit = off}. With that value, a subscription confirms changes to the
 * publisher before any standby has them, and a failover would lose those changes permanently (S7).
 */
public record Subscriptions(PersistentSession session, Supplier<String> synchronousCommit) {
  private static final Logger LOG = LoggerFactory.getLogger(Subscriptions.class);

  /**
   * Raises {@code synchronous_commit} of each subscription to the cluster's level. A subscription
   * uses the new value from its next transaction on. Does nothing on a standby.
   */
  public void keep() throws SQLException, IOException, InterruptedException {
    String level = synchronousCommit.get();
    List<String> enough = CommitLevels.notBelow(level);
    if (enough.contains("local") // At such a low level, clients do not wait for standbys either.
        || session.use(Session::inRecovery)) {
      return;
    }
    // Changes the catalog directly, because ALTER SUBSCRIPTION works in the subscription's own
    // database only.
    String raise =
        """
        with raised as (
          update pg_subscription set subsynccommit = '%s'
          where lower(subsynccommit) not in (%s) returning subname)
        select string_agg(subname, ', ') from raised"""
            .formatted(level, enough.stream().collect(Collectors.joining("','", "'", "'")));
    String raised = session.text(raise);
    if (!raised.isEmpty()) {
      LOG.info(
          "these subscriptions commit with synchronous_commit = {} now, so that a failover"
              + " does not lose changes that they have confirmed to their publishers: {}",
          level,
          raised);
    }
  }
}
