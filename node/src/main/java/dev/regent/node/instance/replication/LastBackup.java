package dev.regent.node.instance.replication;

import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;

/**
 * Records when the last base backup ended. PostgreSQL records that only in a backup history file on
 * the primary. The file is lost when the member is cloned again, and a new primary does not have
 * it. So the time is stored in the database, as a setting of the role {@code regent}.
 */
public record LastBackup(
    PersistentSession session, Sessions sessions, OwnTransactions ownTransactions) {
  private static final String SETTING = "regent.last_backup";

  /** Selects the time in seconds since 1970, by the primary's clock; null if no backup is known. */
  static final String KNOWN =
      "(select max(split_part(each, '=', 2)::bigint) from pg_db_role_setting, unnest(setconfig) each"
          + " where starts_with(each, '%s='))".formatted(SETTING);

  /**
   * Selects the time of the newest backup history file on this timeline. Files of older timelines
   * are ignored, because a rewind copies them and resets their modification time. Times in the
   * future are ignored, because they would hide every later backup.
   */
  private static final String NEWER =
      """
      select max(extract(epoch from modification)::bigint) from pg_ls_waldir(),
          (select case when not pg_is_in_recovery()
            then left(pg_walfile_name(pg_current_wal_lsn()), 8) end as timeline) as present
        where case when name like timeline || '%%.backup' then
            pg_read_file('pg_wal/' || name, 0, 10000, true) !~ 'LABEL: regent_clone_' end
          and modification < now() + interval '5 min'
        having max(extract(epoch from modification)::bigint)
          > case when %1$s < extract(epoch from now() + interval '5 min') then %1$s else 0 end"""
          .formatted(KNOWN);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Records a backup of this primary that has ended since the last call. */
  public void keep() throws SQLException, IOException, InterruptedException {
    String ended = session.text(NEWER);
    if (!ended.isEmpty()) {
      // The transaction is registered as one of the node's own. Otherwise, after a major upgrade,
      // it would be mistaken for a client write that a rollback of the upgrade would lose.
      try (Session writer = sessions.open(TIMEOUT)) {
        ownTransactions.run(
            writer, List.of("alter role regent set %s = '%s'".formatted(SETTING, ended)));
      }
    }
  }
}
