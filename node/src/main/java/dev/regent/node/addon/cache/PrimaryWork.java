package dev.regent.node.addon.cache;

import dev.regent.node.api.ServerContext;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.CacheStatus;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Publishes the primary's hot set whenever it may have changed. */
final class PrimaryWork implements Work {
  /** Counts the blocks that were read or written. A block becomes hot only in one of these ways. */
  private static final String ACTIVITY =
      "select (sum(pg_stat_get_db_blocks_fetched(oid) - pg_stat_get_db_blocks_hit(oid))"
          + " + (pg_current_wal_lsn() - '0/0') / 8192)::int8 from pg_database";

  private static final long MIN_CHANGED_BLOCKS = 128;

  /** A scan of more files would take the CPU from PostgreSQL for many seconds. */
  private static final long MAX_FILES = 500_000;

  /** The SQLSTATEs for a full disk, a lack of memory, and {@code temp_file_limit}. */
  private static final Set<String> OUT_OF_RESOURCES = Set.of("53100", "53200", "53400");

  private static final Logger LOG = LoggerFactory.getLogger(PrimaryWork.class);

  private final Path data;
  private final ServerContext server;
  private final ScanPause pauses = new ScanPause();
  private boolean readsBuffers = true;
  private String warned = "";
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
    long hotBlocks = status.map(CacheStatus::hotBytes).orElse(0L) / CachedFile.BLOCK;
    long threshold = Math.max(MIN_CHANGED_BLOCKS, hotBlocks / 200);
    if (publishedAt.isPresent() && Math.abs(activity - publishedAt.getAsLong()) < threshold) {
      return INTERVAL;
    }
    long start = System.nanoTime();
    if (CachedFile.list(data).limit(MAX_FILES + 1).count() > MAX_FILES) {
      warnOnce(
          "cache warming is off, because the databases have more than %d files"
              .formatted(MAX_FILES));
      status = Optional.empty();
      return Duration.ofHours(1);
    }
    if (Publisher.isWorthwhile(data, CachedFile.list(data))) {
      status =
          Optional.of(
              Publisher.publish(data, CachedFile.list(data), tryToReadBuffers(), pageCache));
    } else {
      status = Optional.empty();
    }
    publishedAt = OptionalLong.of(activity);
    return pauses.recordScan(System.nanoTime() - start);
  }

  /** Reading large shared buffers takes memory and a temporary file, which the server may lack. */
  private SharedBuffers tryToReadBuffers() throws IOException, SQLException {
    try {
      return readsBuffers
          ? SharedBuffers.read(server.sessions(), server.ownTransactions())
          : SharedBuffers.NONE;
    } catch (SQLException e) {
      if (!OUT_OF_RESOURCES.contains(String.valueOf(e.getSQLState()))) {
        throw e;
      }
      readsBuffers = false;
      warnOnce("cache warming now omits shared_buffers, which cannot be read: " + e.getMessage());
      return SharedBuffers.NONE;
    }
  }

  private void warnOnce(String problem) {
    if (!problem.equals(warned)) {
      LOG.warn("{}. Queries may be slow after a failover", problem);
    }
    warned = problem;
  }

  private long activity() throws IOException, SQLException, InterruptedException {
    return Long.parseLong(server.maintenanceSession().ask(ACTIVITY, Session.Reader::text));
  }

  @Override
  public Optional<CacheStatus> status() {
    return status;
  }
}
