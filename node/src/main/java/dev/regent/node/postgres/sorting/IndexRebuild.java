package dev.regent.node.postgres.sorting;

import dev.regent.node.postgres.background.PsqlSession;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the indexes of one database that depend on a collation whose version has changed, then
 * records the current collation versions. Clients can read and write during the rebuild.
 */
record IndexRebuild(Session session, Psql psql, String database, Path data) {
  /** Opens a session for the statements that evaluate the functions of an index. */
  interface Psql {
    PsqlSession open() throws SQLException, IOException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(IndexRebuild.class);

  /**
   * Selects statements that drop the invalid indexes that an interrupted {@code REINDEX
   * CONCURRENTLY} left behind.
   */
  private static final String LEFTOVERS =
      """
      select 'drop index concurrently ' || indexrelid::regclass from pg_index join pg_class on pg_class.oid = indexrelid
        where indrelid >= %d and not indisvalid and relkind = 'i' and relname ~ '_cc(new|old)[0-9]*$'
          and indrelid not in (select relid from pg_stat_progress_create_index)"""
          .formatted(ChangedCollations.FIRST_USER_OID);

  /**
   * Updates the catalogs directly, because {@code REFRESH VERSION} fails if the previous system
   * recorded no collation version, as on Alpine Linux.
   */
  private static final String REFRESH =
      """
      update pg_collation set collversion = pg_collation_actual_version(oid)
        where collprovider in ('c', 'i')
          and collversion is distinct from pg_collation_actual_version(oid);
      update pg_database set datcollversion = pg_database_collation_actual_version(oid)
        where datname = current_database()
          and datcollversion is distinct from pg_database_collation_actual_version(oid)""";

  /** Rebuilds the indexes without a timeout. Fails if the session ends. */
  void run() throws SQLException, IOException, InterruptedException {
    session.timeout(Duration.ZERO);
    ChangedCollations changed = ChangedCollations.in(session);
    List<String> obstacles = new ArrayList<>();
    if (!changed.oids().isEmpty()) {
      try (PsqlSession writer = psql.open()) {
        writer.run("set max_parallel_maintenance_workers = 0"); // Clients need the other cores.
        writer.runSelected(LEFTOVERS);
        obstacles.addAll(rebuild(changed, writer));
      }
      Names ranges = Names.of(changed.partitionedTables());
      if (!ranges.isEmpty()) {
        obstacles.add(
            "rows of these tables may be in the wrong partition, because the partition"
                + " key is text: "
                + ranges);
      }
    }
    if (obstacles.isEmpty()) {
      session.run(REFRESH);
    } else {
      LOG.error(
          "the collation version of the database {} has changed, and queries may miss"
              + " rows: {}. Fix this, then run in that database: REINDEX DATABASE; ALTER"
              + " DATABASE … REFRESH COLLATION VERSION",
          database,
          String.join("; ", obstacles));
    }
  }

  /** Rebuilds the affected indexes, and returns a message for each one that failed. */
  private List<String> rebuild(ChangedCollations changed, PsqlSession writer)
      throws SQLException, IOException, InterruptedException {
    long begin = System.nanoTime();
    long[] indexes = changed.indexes();
    List<String> obstacles = new ArrayList<>();
    for (long index : indexes) {
      String name = session.text("select %d::regclass".formatted(index));
      String size = session.text("select coalesce(pg_relation_size(%d), 0)".formatted(index));
      if (!hasDiskSpace(Long.parseLong(size))) {
        obstacles.add("there is not enough disk space to rebuild " + name);
        continue;
      }
      try {
        writer.runSelected(
            "select %s from pg_index where indexrelid = %d"
                .formatted(ChangedCollations.REINDEX, index));
      } catch (SQLException e) {
        if (PersistentSession.hasEnded(e)) {
          throw e;
        }
        obstacles.add("%s cannot be rebuilt: %s".formatted(name, Session.reason(e)));
        writer.runSelected(LEFTOVERS);
      }
    }
    LOG.info(
        "rebuilt {} of {} text indexes in the database {} after a collation change, in {} s",
        indexes.length - obstacles.size(),
        indexes.length,
        database,
        Duration.ofNanos(System.nanoTime() - begin).toSeconds());
    return obstacles;
  }

  /** Requires three times the index size: for the new index, for its WAL, and as a reserve. */
  private boolean hasDiskSpace(long size) throws IOException {
    return Files.getFileStore(data).getUsableSpace() > 3 * size;
  }
}
