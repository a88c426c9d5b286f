package dev.regent.node.addon.cache;

import dev.regent.node.api.ServerContext;
import dev.regent.node.database.sql.Session;
import dev.regent.protocol.status.CacheStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Publishes the primary's hot set whenever it may have changed. */
final class PrimaryWork implements Work {
  /** Counts the blocks that were read or written. A block becomes hot only in one of these ways. */
  private static final String ACTIVITY =
      "select (sum(pg_stat_get_db_blocks_fetched(oid) - pg_stat_get_db_blocks_hit(oid))"
          + " + (pg_current_wal_lsn() - '0/0') / 8192)::int8 from pg_database";

  private static final long MIN_CHANGED_BLOCKS = 128;

  private final Path data;
  private final ServerContext server;
  private final ScanPause pauses = new ScanPause();
  private OptionalLong publishedAt = OptionalLong.empty();
  private volatile Optional<CacheStatus> status = Optional.empty();

  PrimaryWork(Path data, ServerContext server) {
    this.data = data;
    this.server = server;
  }

  @Override
  public Duration run(PageCache pageCache) throws IOException, SQLException, InterruptedException {
    long activity = activity();
    // A change of less than 0.5 % of the hot set is not worth a scan.
    long hotBlocks = status.map(CacheStatus::hotBytes).orElse(0L) / RelationFile.BLOCK;
    long threshold = Math.max(MIN_CHANGED_BLOCKS, hotBlocks / 200);
    if (publishedAt.isPresent() && Math.abs(activity - publishedAt.getAsLong()) < threshold) {
      return INTERVAL;
    }
    long start = System.nanoTime();
    List<RelationFile> files = RelationFile.list(data);
    if (Publisher.isWorthwhile(data, files)) {
      SharedBuffers buffers = SharedBuffers.read(server.sessions(), server.ownTransactions());
      status = Optional.of(Publisher.publish(data, files, buffers, pageCache));
    } else {
      status = Optional.empty();
    }
    publishedAt = OptionalLong.of(activity);
    return pauses.recordScan(System.nanoTime() - start);
  }

  private long activity() throws IOException, SQLException, InterruptedException {
    return Long.parseLong(server.maintenanceSession().ask(ACTIVITY, Session.Reader::text));
  }

  @Override
  public Optional<CacheStatus> status() {
    return status;
  }
}
