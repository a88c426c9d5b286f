package dev.regent.node.postgres.sorting;

import static dev.regent.node.postgres.sql.AllDatabases.LOCKED;

import dev.regent.node.postgres.background.YieldingSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rebuilds the indexes of one database that depend on a collation whose version has changed, then
 * records the current collation versions. Clients can read and write during the rebuild.
 *
 * @param limit how long one statement may take
 * @param rebuilt the files of the indexes that need no further attempt. A schema change can give an
 *     index a new OID without rebuilding it
 * @param progress receives the number of remaining indexes
 */
record IndexRebuild(
    Session session,
    YieldingSession writer,
    String database,
    Path data,
    Duration limit,
    Set<String> rebuilt,
    Progress progress) {
  interface Progress {
    /** Throws if the rebuild must stop. */
    void remaining(int indexes) throws SQLException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(IndexRebuild.class);

  /** Selects the invalid indexes that an interrupted {@code REINDEX CONCURRENTLY} left behind. */
  private static final String LEFTOVERS =
      """
      select indexrelid from pg_index join pg_class on pg_class.oid = indexrelid
        where indrelid >= %d and not indisvalid and relkind = 'i' and relname ~ '_cc(new|old)[0-9]*$'
          and indrelid not in (select relid from pg_stat_progress_create_index) limit 10000"""
          .formatted(ChangedCollations.FIRST_USER_OID);

  private static final String DROP = "'drop index concurrently ' || indexrelid::regclass";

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

  /** Rebuilds the indexes. Fails if an index needs another attempt. */
  void run() throws SQLException, IOException, InterruptedException {
    session.timeout(Duration.ZERO);
    ChangedCollations changed = ChangedCollations.in(session);
    List<String> obstacles = new ArrayList<>();
    List<String> postponed = new ArrayList<>();
    if (!changed.oids().isEmpty()) {
      dropLeftovers(postponed);
      rebuild(changed.indexes(), obstacles, postponed);
      Names ranges = Names.of(changed.partitionedTables());
      if (!ranges.isEmpty()) {
        obstacles.add(
            "rows of these tables may be in the wrong partition, because the partition"
                + " key is text: "
                + ranges);
      }
    }
    if (!obstacles.isEmpty()) {
      LOG.error(
          "the collation version of the database {} has changed, and queries may miss"
              + " rows: {}. Fix this, then run in that database: REINDEX DATABASE; ALTER"
              + " DATABASE … REFRESH COLLATION VERSION",
          database,
          String.join("; ", obstacles));
    }
    if (!postponed.isEmpty()) {
      throw new SQLException(
          "these indexes were in use, have changed or took too long: " + Names.of(postponed),
          LOCKED);
    }
    if (obstacles.isEmpty()) {
      session.run(REFRESH);
    }
  }

  private void rebuild(long[] indexes, List<String> obstacles, List<String> postponed)
      throws SQLException, IOException, InterruptedException {
    long begin = System.nanoTime();
    int before = rebuilt.size();
    for (int i = 0; i < indexes.length; i++) {
      progress.remaining(indexes.length - i);
      long index = indexes[i];
      String name = session.text("select %d::regclass".formatted(index));
      String file = session.text("select pg_relation_filepath(%d)".formatted(index));
      if (rebuilt.contains(file)) {
        continue;
      }
      String size = session.text("select coalesce(pg_relation_size(%d), 0)".formatted(index));
      if (!hasDiskSpace(Long.parseLong(size))) {
        obstacles.add("there is not enough disk space to rebuild " + name);
        continue;
      }
      YieldingSession.Result result = alter(index, ChangedCollations.REINDEX);
      String newFile = fileOf(name);
      // The statement also succeeds if a schema change has moved the old file to a new OID.
      if (result instanceof YieldingSession.Done && !newFile.isEmpty() && !newFile.equals(file)) {
        rebuilt.add(newFile);
        continue;
      }
      if (result instanceof YieldingSession.Failed failed) {
        obstacles.add("%s cannot be rebuilt: %s".formatted(name, failed.reason()));
      } else {
        postponed.add(name);
      }
      dropLeftovers(postponed);
    }
    LOG.info(
        "rebuilt {} of {} text indexes in the database {} after a collation change, in {} s",
        rebuilt.size() - before,
        indexes.length,
        database,
        Duration.ofNanos(System.nanoTime() - begin).toSeconds());
  }

  private void dropLeftovers(List<String> postponed)
      throws SQLException, IOException, InterruptedException {
    for (String leftover : session.column(LEFTOVERS)) {
      if (alter(Long.parseLong(leftover), DROP) instanceof YieldingSession.GaveWay(String name)) {
        postponed.add(name);
      }
    }
  }

  /** Fails if the database is unavailable, so that the node's own session leaves it too. */
  private YieldingSession.Result alter(long index, String statement)
      throws SQLException, IOException, InterruptedException {
    String query = "select %s from pg_index where indexrelid = %d".formatted(statement, index);
    YieldingSession.Result result = writer.alterIndex(database, index, query, limit);
    if (result instanceof YieldingSession.Rejected
        || result instanceof YieldingSession.Interrupted) {
      throw new SQLException("the database is locked, or the session has ended", LOCKED);
    }
    return result;
  }

  /** Takes the name, because a concurrent rebuild changes the OID. */
  private String fileOf(String index) throws SQLException {
    return session.ask("select pg_relation_filepath(to_regclass(?))", Session.Reader::text, index);
  }

  /** Requires three times the index size: for the new index, for its WAL, and as a reserve. */
  private boolean hasDiskSpace(long size) throws IOException {
    return Files.getFileStore(data).getUsableSpace() > 3 * size;
  }
}
