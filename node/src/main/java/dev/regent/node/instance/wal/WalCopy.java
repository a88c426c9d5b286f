package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Comparator;

/**
 * Copies each WAL segment of a server as soon as the segment is complete. Copying the WAL only at
 * the end of a base backup could fail: a slot keeps WAL only up to a limit, which may be exceeded
 * while a large database is copied.
 */
public final class WalCopy {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final String FOLDER = "pg_wal";
  private static final String HISTORY = "[0-9A-F]{8}\\.history";

  /** Selects the end of the WAL on the server's disk. Segments before it are complete. */
  private static final String REACHED =
      "select case when pg_is_in_recovery()"
          + " then greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())"
          + " else pg_current_wal_flush_lsn() end";

  private final Session session;
  private final RemoteFiles remote;
  private final Path to;
  private WalSegment next;
  private final Deadline nextPoll = Deadline.after(INTERVAL);

  /** Creates a copier whose first segment to copy is {@code first}. */
  WalCopy(Session session, RemoteFiles remote, Path to, WalSegment first) {
    this.session = session;
    this.remote = remote;
    this.to = to;
    this.next = first;
  }

  /**
   * Creates a copier that begins with the segment that contains {@code start}, on the timeline of
   * the server's latest checkpoint.
   */
  public static WalCopy from(Session session, RemoteFiles remote, Lsn start, Path to)
      throws SQLException {
    WalSegment first =
        session.ask(
            "select timeline_id, bytes_per_wal_segment from pg_control_checkpoint(),"
                + " pg_control_init()",
            rows -> {
              rows.next();
              return WalSegment.at(rows.getInt(1), start, rows.getInt(2));
            });
    return new WalCopy(session, remote, to, first);
  }

  /**
   * Continues an interrupted copy, beginning with its newest segment, which may be incomplete.
   *
   * @param size the size of a segment
   */
  public static WalCopy resume(Session session, RemoteFiles remote, Path to, int size)
      throws IOException {
    String newest =
        Folders.list(to).stream()
            .map(file -> file.toFile().getName())
            .filter(name -> name.matches("[0-9A-F]{24}"))
            .max(Comparator.comparing(name -> name.substring(8)))
            .orElseThrow(() -> new PostgresException("there is no WAL in " + to));
    return new WalCopy(session, remote, to, WalSegment.named(newest, size));
  }

  /** Copies all WAL that is now on the server's disk. */
  public void copyAvailable() throws SQLException, IOException {
    copyThrough(session.lsn(REACHED));
  }

  /** Copies new complete segments, but not more than once a second. */
  public void keepUp() throws SQLException, IOException {
    if (!nextPoll.hasPassed()) {
      return;
    }
    Lsn reached = session.lsn(REACHED);
    while (next.end().compareTo(reached) <= 0) {
      copyNext();
    }
    nextPoll.renew();
  }

  /** Copies the remaining segments, including the one in which the WAL up to {@code end} ends. */
  public void copyThrough(Lsn end) throws SQLException, IOException {
    WalSegment last = WalSegment.at(next.timeline(), new Lsn(end.value() - 1), next.size());
    while (next.number() <= last.number()) {
      copyNext();
    }
  }

  /** Copies the history files; the caller syncs the folder. */
  public static void histories(RemoteFiles remote, Path to) throws SQLException, IOException {
    for (RemoteFiles.Entry entry : remote.list(FOLDER)) {
      if (entry.name().matches(HISTORY)) {
        if (entry.size() > 0) {
          copy(remote, entry.name(), entry.size(), to);
        } else {
          reserve(to.resolve(entry.name()));
        }
      }
    }
  }

  /**
   * Creates the empty history file of a reserved timeline number. The file is not read from the
   * source server, because there may be thousands of such files.
   */
  private static void reserve(Path history) throws IOException {
    if (!Files.exists(history) || Files.size(history) > 0) {
      Files.deleteIfExists(history);
      OwnerOnly.create(history).close();
    }
  }

  private void copyNext() throws SQLException, IOException {
    long copied = copy(remote, next.name(), next.size(), to);
    if (copied != next.size()) {
      throw new PostgresException(
          "the source has already removed WAL that the copy needs: " + next.name());
    }
    next = next.next();
  }

  /**
   * Copies a WAL file and marks it as archived, because the source server is responsible for
   * archiving it.
   */
  private static long copy(RemoteFiles remote, String name, long size, Path to)
      throws SQLException, IOException {
    Path done = to.resolve("archive_status");
    OwnerOnly.makeFolder(to);
    OwnerOnly.makeFolder(done);
    Files.deleteIfExists(to.resolve(name)); // An incomplete file may already exist.
    long copied = remote.copyFile(FOLDER + "/" + name, size, to.resolve(name), () -> {});
    Files.deleteIfExists(done.resolve(name + ".ready"));
    Durable.write(done.resolve(name + ".done"), "");
    return copied;
  }
}
