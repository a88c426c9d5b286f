package dev.regent.node.postgres.sql;

import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the files of a server's data directory through a session, a chunk at a time. */
public final class RemoteFiles {
  private static final Logger LOG = LoggerFactory.getLogger(RemoteFiles.class);

  /** The number of bytes in a chunk. */
  public static final int CHUNK = 1 << 20;

  private static final Duration LOG_INTERVAL = Duration.ofSeconds(5);

  /** Lists a folder. A file that disappears between the two function calls is omitted. */
  private static final String LIST =
      "select name, stat.size, stat.isdir from pg_ls_dir(?, true, false) as name,"
          + " pg_stat_file(?::text || name, true) as stat"
          + " where coalesce(substring(name from '[0-9]+')::numeric, 0) % ?::int = ?::int"
          + " and stat.size is not null order by name";

  private static final Pattern NUMBER = Pattern.compile("[0-9]+");

  /** Computes the digests of chunks. Empty if the file no longer exists. */
  private static final String DIGESTS =
      "select coalesce(string_agg(sha256(pg_read_binary_file(?, at, %1$d, true)), '' order by at), '')"
              .formatted(CHUNK)
          + " from generate_series(?::bigint, ?::bigint, %d) at".formatted(CHUNK);

  private static final String READ = "select pg_read_binary_file(?, ?, ?, true)";

  private final Session session;
  private final Chunks chunks;
  private final AtomicLong copied = new AtomicLong();
  private final Deadline nextLog = Deadline.after(LOG_INTERVAL);

  public RemoteFiles(Session session) {
    this.session = session;
    this.chunks = (path, position) -> read(path, position, CHUNK);
  }

  /** Creates a reader whose method {@link #chunk} does not use the session. */
  public RemoteFiles(Session session, Chunks chunks) {
    this.session = session;
    this.chunks = chunks;
  }

  /** Reads a chunk of a file; empty if the file does not exist. */
  @FunctionalInterface
  public interface Chunks {
    byte[] read(String path, long position) throws SQLException, IOException;

    /** Announces a chunk that will probably be read after those that were announced before. */
    default void prefetch(String path, long position) {}
  }

  /** An entry of a folder. */
  public record Entry(String name, long size, boolean isFolder) {}

  /** A callback that runs after each chunk, so that it is called regularly even for large files. */
  @FunctionalInterface
  public interface Between {
    void run() throws SQLException, IOException;
  }

  /**
   * One of several parts of a folder that may be too large for the heap. The first number in a name
   * decides, so all files of a relation are in the same part.
   */
  public record Part(int index, int count) {
    public boolean contains(String name) {
      Matcher number = NUMBER.matcher(name);
      return index
          == (number.find()
              ? new BigInteger(number.group()).mod(BigInteger.valueOf(count)).intValue()
              : 0);
    }
  }

  /** Divides a folder into parts of about this many entries. */
  public List<Part> parts(String folder, int entries) throws SQLException {
    long all =
        Long.parseLong(
            session.ask(
                "select count(*) from pg_ls_dir(?, true, false)",
                Session.Reader::text,
                folder.isEmpty() ? "." : folder));
    // Tables of the same shape get their numbers at regular intervals, which a prime spreads
    // evenly.
    int count =
        all <= entries ? 1 : BigInteger.valueOf(all / entries).nextProbablePrime().intValue();
    return IntStream.range(0, count).mapToObj(index -> new Part(index, count)).toList();
  }

  /** Lists a folder. The empty path is the data directory itself. */
  public List<Entry> list(String folder) throws SQLException {
    return list(folder, new Part(0, 1));
  }

  /** Lists one part of a folder. */
  public List<Entry> list(String folder, Part part) throws SQLException {
    return session.ask(
        LIST,
        rows -> {
          List<Entry> entries = new ArrayList<>();
          while (rows.next()) {
            entries.add(new Entry(rows.getString(1), rows.getLong(2), rows.getBoolean(3)));
          }
          return entries;
        },
        folder.isEmpty() ? "." : folder,
        inside(folder),
        part.count(),
        part.index());
  }

  /**
   * Copies a file and returns the number of bytes copied. It is harmless if the server deletes,
   * truncates or extends the file meanwhile, because WAL replay repeats that change.
   */
  public long copyFile(String path, long size, Path to, Between betweenChunks)
      throws SQLException, IOException {
    long position = 0;
    try (FileChannel file = OwnerOnly.create(to)) {
      while (position < size) {
        byte[] chunk = read(path, position, Math.min(CHUNK, size - position));
        if (chunk.length == 0) {
          break;
        }
        for (ByteBuffer rest = ByteBuffer.wrap(chunk); rest.hasRemaining(); ) {
          file.write(rest);
        }
        position += chunk.length;
        recordProgress(path, chunk.length);
        betweenChunks.run();
      }
      if (position > CHUNK) {
        file.force(true); // Small files are synced together at the end, which is quicker.
      }
    }
    return position;
  }

  /** Reads a small file; empty if it does not exist. */
  public byte[] read(String path) throws SQLException {
    return read(path, 0, CHUNK);
  }

  /** Reads a chunk of a file. The last one is shorter. The next call may overwrite the result. */
  public byte[] chunk(String path, long position) throws SQLException, IOException {
    byte[] chunk = chunks.read(path, position);
    recordProgress(path, chunk.length);
    return chunk;
  }

  /** Lets the source send a chunk while the caller still checks and writes the previous ones. */
  public void prefetch(String path, long position) {
    chunks.prefetch(path, position);
  }

  /**
   * The SHA-256 digests of some chunks of a file, which the server computes without sending the
   * content.
   */
  public byte[] digests(String path, long from, int chunks) throws SQLException {
    return session.ask(
        DIGESTS,
        rows -> rows.next() ? rows.getBytes(1) : new byte[0],
        path,
        from,
        from + (long) (chunks - 1) * CHUNK);
  }

  /** How many bytes of files were received. Any thread may call this method. */
  public long sent() {
    return copied.get();
  }

  /** Whether the file exists and is not empty. */
  public boolean has(String path) throws SQLException {
    return read(path, 0, 1).length > 0;
  }

  private byte[] read(String path, long position, long length) throws SQLException {
    return session.ask(
        READ,
        rows -> {
          byte[] bytes = rows.next() ? rows.getBytes(1) : null;
          return bytes == null ? new byte[0] : bytes;
        },
        path,
        position,
        length);
  }

  private void recordProgress(String path, int bytes) {
    long total = copied.addAndGet(bytes);
    if (nextLog.hasPassed()) {
      nextLog.renew();
      LOG.debug("{} MB copied, now at {}", total >> 20, path);
    }
  }

  /** The prefix of the paths inside a folder. */
  public static String inside(String folder) {
    return folder.isEmpty() ? "" : folder + "/";
  }
}
