package dev.regent.node.addon.cache;

import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.time.Duration;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The blocks that are used repeatedly in {@code shared_buffers}. The page cache does not reveal
 * them, because PostgreSQL never reads them again and the kernel therefore evicts them.
 */
final class SharedBuffers {
  static final SharedBuffers NONE = new SharedBuffers(Map.of());

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The SQLSTATE if the library of pg_buffercache is not installed. */
  private static final String UNDEFINED_FILE = "58P01";

  private static final String HAS_FUNCTION =
      "select to_regprocedure('public.regent_buffers()') is not null";

  /**
   * Declares pg_buffercache's function in Regent's own database. Unlike the extension, this
   * function needs no update after a major upgrade.
   */
  private static final List<String> CREATE_FUNCTION =
      List.of(
          """
          create function public.regent_buffers(out bufferid int, out relfilenode oid,
              out reltablespace oid, out reldatabase oid, out relforknumber int2,
              out relblocknumber int8, out isdirty bool, out usagecount int2)
            returns setof record as '$libdir/pg_buffercache', 'pg_buffercache_pages' language c""",
          "revoke all on function public.regent_buffers() from public");

  /**
   * Selects the bitmap of each file, as pairs of a word's index and its 64 bits. The limits bound
   * the node's heap, and suffice for 256 GB of buffers.
   */
  private static final String QUERY =
      """
      with words as (
        select reldatabase, relfilenode, relforknumber, relblocknumber >> 6 as word,
            bit_or(1::int8 << (relblocknumber & 63)::int) as bits
          from public.regent_buffers() where usagecount > 1 and reldatabase <> 0 and relforknumber < 3
          group by 1, 2, 3, 4 order by sum(usagecount) desc limit 600000)
      select reldatabase || '/' || relfilenode || (array['', '_fsm', '_vm'])[relforknumber + 1]
            || coalesce('.' || nullif(word >> 11, 0), ''),
          string_agg(int2send((word & 2047)::int2) || int8send(bits), '')
        from words group by 1 order by count(*) desc limit 20000""";

  private final Map<String, byte[]> files;

  private SharedBuffers(Map<String, byte[]> files) {
    this.files = files;
  }

  /** Reads the primary's buffers. Finds none if pg_buffercache is not installed on the machine. */
  static SharedBuffers read(Sessions sessions, OwnTransactions transactions)
      throws SQLException, IOException {
    try (Session session = sessions.open(HostAuthentication.MEMBERS_DATABASE, TIMEOUT)) {
      if (!session.isTrue(HAS_FUNCTION)) {
        transactions.run(session, CREATE_FUNCTION);
      }
      session.run("set work_mem = '64MB'; set jit = off");
      return session.ask(
          QUERY,
          rows -> {
            Map<String, byte[]> files = new HashMap<>();
            while (rows.next()) {
              files.put(rows.getString(1), rows.getBytes(2));
            }
            return new SharedBuffers(files);
          });
    } catch (SQLException e) {
      if (UNDEFINED_FILE.equals(e.getSQLState())) {
        return NONE;
      }
      throw e;
    }
  }

  BitSet of(CachedFile file) {
    byte[] pairs = files.get(file.inDatabase());
    if (pairs == null) {
      return new BitSet();
    }
    long[] words = new long[CachedFile.MAX_BLOCKS / Long.SIZE];
    for (ByteBuffer rest = ByteBuffer.wrap(pairs); rest.hasRemaining(); ) {
      words[rest.getShort()] = rest.getLong();
    }
    return BitSet.valueOf(words);
  }
}
