package dev.regent.node.instance.replication;

import dev.regent.node.postgres.config.LogicalSlots;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Supports failover slots: logical replication slots that PostgreSQL 17 and later synchronizes to
 * the standbys. Removes obstacles that would stop the synchronization.
 */
public record SlotCopies(Sessions sessions) {
  private static final Logger LOG = LoggerFactory.getLogger(SlotCopies.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

  /**
   * Selects the names of the failover slots. The query also works before version 17, which has no
   * {@code failover} column.
   */
  private static final String SURVIVING =
      "select coalesce(string_agg(slot_name, ','), '') from pg_replication_slots slot"
          + " where to_jsonb(slot)->>'failover' = 'true' and not temporary";

  /**
   * Drops the failover slots that this standby still has from its time as primary, if the new
   * primary has slots of the same names. A single such name conflict stops PostgreSQL from
   * synchronizing any slot. Slots that exist only on this standby are kept. A failure is harmless,
   * because the call is repeated.
   */
  public void dropObstructing(Upstream primary) {
    try (Session session = sessions.open(TIMEOUT)) {
      String former =
          session.text(SURVIVING + " and to_jsonb(slot)->>'synced' = 'false' and not active");
      if (former.isEmpty() || !session.inRecovery()) {
        return;
      }
      String both;
      try (Session there = sessions.forCloneChecks(primary, Sessions.APPLICATION_NAME, TIMEOUT)) {
        both =
            there.text(
                SURVIVING
                    + " and wal_status <> 'lost' and slot_name in ('%s')"
                        .formatted(former.replace(",", "','")));
      }
      if (!both.isEmpty()) {
        session.run(
            "select pg_drop_replication_slot(slot) from unnest('{%s}'::text[]) slot"
                .formatted(both));
        session.run("select pg_reload_conf()"); // Restarts slot synchronization, if it has stopped.
        LOG.info(
            "dropped these local replication slots, so that they are synchronized from {}: {}",
            primary.member(),
            both);
      }
    } catch (SQLException | IOException e) {
      LOG.info(
          "cannot compare replication slots with {}: {}", primary.member(), Failures.describe(e));
    }
  }

  /**
   * Runs a clone or rewind, and logs a warning about the clients' logical slots that are lost as a
   * result. A slot is lost if this former primary had it and the new primary does not.
   */
  public <T> T reportingLostSlots(Path data, Upstream primary, Callable<T> change)
      throws Exception {
    List<String> former = LogicalSlots.in(data);
    T changed = change.call();
    former.removeAll(LogicalSlots.in(data));
    if (!former.isEmpty()) {
      try (Session there = sessions.forCloneChecks(primary, Sessions.APPLICATION_NAME, TIMEOUT)) {
        String lost =
            there.text(
                ("select coalesce(string_agg(name, ', '), '') from unnest('{%s}'::text[]) name"
                        + " where not pg_is_in_recovery()"
                        + " and name not in (select slot_name from pg_replication_slots)")
                    .formatted(String.join(",", former)));
        if (!lost.isEmpty()) {
          LOG.warn(
              "these logical replication slots are lost, because {} has no copy of them: "
                  + "{}. Create them again, and resynchronize their consumers",
              primary.member(),
              lost);
        }
      } catch (SQLException | IOException e) {
        LOG.info(
            "cannot compare replication slots with {}: {}", primary.member(), Failures.describe(e));
      }
    }
    return changed;
  }

  /**
   * Waits until the standby has synchronized all failover slots.
   *
   * @throws PostgresException with the names of the missing slots
   */
  public void await(Upstream standby, Duration patience) throws Exception {
    await(patience, () -> hindrance(standby));
  }

  /**
   * Like {@link #await(Upstream, Duration)}, but returns with the creation of slots paused, so that
   * the standby continues to have all of them. The pause ends between two checks, because a slot
   * that is being created must be completed before it can be synchronized.
   */
  public void await(Upstream standby, Duration patience, SlotCreationPause pause) throws Exception {
    await(
        patience,
        () -> {
          boolean isComplete = false;
          try {
            pause.begin();
            String hindrance = hindrance(standby);
            isComplete = hindrance.isEmpty();
            return hindrance;
          } finally {
            if (!isComplete) {
              pause.end();
            }
          }
        });
  }

  private static void await(Duration patience, Callable<String> check) throws Exception {
    Deadline deadline = Deadline.after(patience);
    for (String hindrance = check.call(); !hindrance.isEmpty(); hindrance = check.call()) {
      if (!deadline.waitToRetry(POLL_INTERVAL)) {
        throw new PostgresException(hindrance);
      }
    }
  }

  /** Returns why the standby cannot take over the current slots; empty if it can. */
  private String hindrance(Upstream standby) throws SQLException, IOException {
    String originals;
    try (Session session = sessions.open(TIMEOUT)) {
      originals = session.text(SURVIVING + " and wal_status <> 'lost'");
    }
    if (originals.isEmpty()) {
      return "";
    }
    String missing =
        """
        select coalesce(string_agg(name, ', '), '') from unnest('{%s}'::text[]) name
          where not exists(
            select from pg_replication_slots slot where slot_name = name and not temporary
              and wal_status <> 'lost' and to_jsonb(slot)->>'synced' = 'true')"""
            .formatted(originals);
    try (Session there = sessions.forCloneChecks(standby, Sessions.APPLICATION_NAME, TIMEOUT)) {
      String names = there.text(missing);
      return names.isEmpty()
          ? ""
          : ("%s has no copy yet of these replication slots, so their consumers could not "
                  + "continue there: %s. Look for the reason in that member's log, or "
                  + "drop the slots if they are no longer used")
              .formatted(standby.member(), names);
    } catch (SQLException e) {
      return "%s does not report its replication slots: %s"
          .formatted(standby.member(), Session.reason(e));
    }
  }
}
