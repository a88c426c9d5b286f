package dev.regent.node.addon.upgrade.after;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.WalWrite;
import dev.regent.node.postgres.wal.WalRecord;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Detects whether a client has written since an upgrade, by reading all WAL since then. Writes by
 * vacuum, {@code ANALYZE} and the node itself do not count. A file in the data directory records
 * the LSN up to which the WAL contains no client write. The file is deleted when a client write is
 * found. It is also deleted if WAL is missing, because a client write can then no longer be ruled
 * out.
 */
public final class FirstWrite {
  private static final String FILE = "regent.unwritten";
  private static final String REACHED = "select pg_current_wal_insert_lsn()";

  private final Path data;
  private final Path file;
  private final PersistentSession postgres;

  public FirstWrite(Path data, PersistentSession postgres) {
    this.data = data;
    this.file = data.resolve(FILE);
    this.postgres = postgres;
  }

  /** Starts the tracking in a directory that {@code pg_upgrade} has just created. */
  public static void begin(Path made, ControlFile control) throws IOException {
    new Seen(control.checkpoint().lsn(), List.of()).write(made.resolve(FILE));
  }

  /** Whether the tracking is active, which means that no client write has been found yet. */
  boolean isOpen() {
    return Files.exists(file);
  }

  /** Whether the WAL on disk contains no client write. */
  public boolean scanAndCheckUnwritten() throws IOException, InterruptedException {
    return scanAndCheckUnwritten(Lsn.ZERO);
  }

  /**
   * Flushes the running server's WAL, and returns whether it contains no client write. Writes of
   * transactions that are still open count too.
   */
  public boolean flushAndCheckUnwritten() throws SQLException, IOException, InterruptedException {
    Lsn reached = Lsn.parse(postgres.ask(REACHED, Session.Reader::text));
    postgres.use(WalWrite::flush);
    return scanAndCheckUnwritten(reached);
  }

  private synchronized boolean scanAndCheckUnwritten(Lsn until)
      throws IOException, InterruptedException {
    if (!isOpen()) {
      return false;
    }
    Seen seen = Seen.read(file);
    ControlFile control = ControlFile.of(data);
    Lsn least = Lsn.max(until, control.checkpoint().lsn());
    Optional<Lsn> end = new WalTail(data, control).read(seen.until(), seen::hasNoWriteIn);
    if (end.isEmpty() || least.isAfter(end.get())) {
      Durable.delete(file);
      return false;
    }
    if (end.get().isAfter(seen.until())) {
      new Seen(end.get(), seen.own()).write(file);
    }
    return true;
  }

  /** Records that a transaction is the node's own, and does not count as a client write. */
  public synchronized void except(long transaction) throws IOException {
    if (isOpen()) {
      Seen seen = Seen.read(file);
      List<Long> own = new ArrayList<>(seen.own());
      own.add(transaction);
      new Seen(seen.until(), own).write(file);
    }
  }

  /**
   * The content of the tracking file.
   *
   * @param until the LSN up to which no client has written
   * @param own the IDs of the node's own transactions
   */
  private record Seen(Lsn until, List<Long> own) {
    static Seen read(Path file) throws IOException {
      List<String> lines = Files.readAllLines(file);
      return new Seen(
          Lsn.parse(lines.getFirst()), lines.stream().skip(1).map(Long::valueOf).toList());
    }

    void write(Path file) throws IOException {
      Durable.write(
          file,
          until
              + own.stream().map(transaction -> "\n" + transaction).collect(Collectors.joining()));
    }

    boolean hasNoWriteIn(WalRecord record) {
      return record.isMaintenance()
          || own.stream().anyMatch(each -> each.intValue() == record.transaction());
    }
  }
}
