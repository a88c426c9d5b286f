package dev.regent.node.instance.wal;

import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's replication slot on the source of a clone or a rewind. Unlike a temporary slot, it
 * keeps WAL while no receiver is connected: between two steps, and during a restart.
 */
public record MemberSlot(String name, Sessions sessions) {
  private static final Logger LOG = LoggerFactory.getLogger(MemberSlot.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final String DUPLICATE = "42710";
  private static final String MISSING = "42704";

  /** Returns the position from which the slot keeps WAL; empty if it keeps none. */
  public Optional<Position> start(Session replication) throws SQLException {
    return replication.ask(
        "READ_REPLICATION_SLOT \"%s\"".formatted(name),
        rows -> {
          String lsn = rows.next() ? rows.getString("restart_lsn") : null;
          return lsn == null
              ? Optional.empty()
              : Optional.of(new Position(rows.getInt("restart_tli"), Lsn.parse(lsn)));
        });
  }

  /**
   * Creates the slot again, at the source's last checkpoint. Returns false if that fails, for
   * example because no slot is free.
   */
  public boolean reserveOn(Upstream source) {
    return recreateOn(source, " RESERVE_WAL");
  }

  /**
   * Like {@link #reserveOn}, but the slot keeps no WAL until a receiver uses it. The last
   * checkpoint may be more than {@code max_slot_wal_keep_size} ago, and the checkpoint with which a
   * base backup begins would then invalidate a slot at that position.
   */
  public boolean prepareOn(Upstream source) {
    return recreateOn(source, "");
  }

  private boolean recreateOn(Upstream source, String option) {
    try (Session session = sessions.replicator(source, TIMEOUT)) {
      run(session, "DROP_REPLICATION_SLOT \"%s\" WAIT".formatted(name), MISSING);
      // The source's node also creates missing slots.
      run(session, "CREATE_REPLICATION_SLOT \"%s\" PHYSICAL%s".formatted(name, option), DUPLICATE);
      return true;
    } catch (SQLException | IOException e) {
      LOG.warn(
          "no replication slot on {}, so it may remove WAL that this member needs: {}",
          source.member(),
          Failures.describe(e));
      return false;
    }
  }

  private static void run(Session session, String command, String harmless) throws SQLException {
    try {
      session.run(command);
    } catch (SQLException e) {
      if (!harmless.equals(e.getSQLState())) {
        throw e;
      }
    }
  }
}
