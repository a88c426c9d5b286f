package dev.regent.node.postgres.health;

import dev.regent.core.values.Health;
import dev.regent.node.database.directory.LossMark;
import dev.regent.node.database.programs.LogLine;
import dev.regent.node.database.sql.Session;
import dev.regent.node.postgres.catalog.DamagedFiles;
import dev.regent.node.postgres.copy.PageChecksums;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Examines the files of the tables and indexes that the server's log calls damaged. A client can
 * forge such a line, so only the file itself counts as proof. The relation is never queried,
 * because planning a query may run its owner's functions.
 */
final class DamagedRelations {
  private static final Logger LOG = LoggerFactory.getLogger(DamagedRelations.class);
  private static final int PAGE = 8192;
  private static final long PAGES_IN_A_FILE = (1L << 30) / PAGE;
  private static final int MAX_SUSPECTS = 16;

  // The positions are those of BTMetaPageData and BTPageOpaqueData in PostgreSQL's nbtree.h.
  private static final int BTREE_MAGIC = 0x053162;
  private static final int MAGIC_POSITION = 24;
  private static final int ROOT_POSITION = 32;
  private static final List<Integer> SIBLING_POSITIONS = List.of(PAGE - 16, PAGE - 12);

  /** The files of {@code pg_authid} and {@code pg_database}, unless they have been rewritten. */
  private static final List<String> LOGIN_CATALOGS = List.of("global/1260", "global/1262");

  private static final Pattern OF_FILE =
      Pattern.compile(
          """
          (?:could not (?:open file|(?:read|write) blocks? (?<block>\\d{1,10})\\S* in file)\
          |invalid page in block (?<invalid>\\d{1,10}) of relation) "?""");

  private static final Pattern PATH =
      Pattern.compile(
          "(?:global|base/\\d+|pg_tblspc/(?<space>\\d{1,10})/\\w+/\\d+)/(?<node>\\d{1,10})\\b");

  private static final Pattern OF_INDEX =
      Pattern.compile(
          "index \"(.{1,63})\" (?:contains (?:unexpected zero|corrupted) page(?: at block (\\d{1,10}))?|is not a )");

  /** The last column is the last checkpoint's redo position, or 0 if the relation is newer. */
  private static final String RELATIONS =
      """
      select pg_relation_filepath(oid), relkind, relname, current_setting('data_checksums'),
          (select case when (relfilenode <> 0 or pg_relation_filenode(oid) = oid) and age(xmin)
              > age(coalesce(nullif(oldest_active_xid, '0'), split_part(next_xid, ':', 2)::xid))
            then redo_lsn else '0/0' end from pg_control_checkpoint())
        from pg_class where oid not in (select indexrelid from pg_index where not indisvalid)
         and relpersistence = 'p' and pg_relation_filepath(oid) is not null and\s""";

  /**
   * A relation that a log line names, either by its file or, for an index, by its name.
   *
   * @param space the OID of the tablespace, or 0 for the database's default
   */
  private record Suspect(String file, long space, long node, long block, String index) {}

  private final Path data;
  private final LossMark lost;

  /** The files that a running primary lacks. Only an operator can make one of these return. */
  private final Set<String> missingOnPrimary = ConcurrentHashMap.newKeySet();

  private final Set<Suspect> noted = ConcurrentHashMap.newKeySet();
  private volatile List<Suspect> examined = List.of();

  DamagedRelations(Path data) {
    this.data = data;
    this.lost = new LossMark(data);
  }

  void noteExit() {
    missingOnPrimary.clear();
  }

  /** Remembers the relation that the line calls damaged, and returns whether there is one. */
  boolean note(LogLine line) {
    Optional<Suspect> suspect =
        line.severity().equals("ERROR") ? suspect(line.message()) : Optional.empty();
    suspect.filter(it -> noted.size() < MAX_SUSPECTS).ifPresent(noted::add);
    return suspect.isPresent();
  }

  private static Optional<Suspect> suspect(String message) {
    Matcher index = OF_INDEX.matcher(message);
    if (index.lookingAt()) {
      return Optional.of(new Suspect("", 0, 0, number(index.group(2)), index.group(1)));
    }
    Matcher found = OF_FILE.matcher(message);
    if (!found.lookingAt()) {
      return Optional.empty();
    }
    long block = Math.max(number(found.group("block")), number(found.group("invalid")));
    return ofPath(message.substring(found.end()), block);
  }

  private static Optional<Suspect> ofPath(String text, long block) {
    Matcher path = PATH.matcher(text);
    if (!path.lookingAt()) {
      return Optional.empty();
    }
    long space = text.startsWith("global") ? 1664 : number(path.group("space"));
    long node = number(path.group("node"));
    return Optional.of(new Suspect(path.group(), space, node, block, ""))
        .filter(it -> (node | space) >> 32 == 0);
  }

  private static long number(@Nullable String digits) {
    return digits == null ? 0 : Long.parseLong(digits);
  }

  /** Takes the relations noted so far, to look for them in every database. */
  void beginRound() throws IOException {
    List<Suspect> taken = List.copyOf(noted);
    noted.removeAll(taken);
    examined =
        Stream.concat(
                lost.files().stream().flatMap(it -> ofPath(it, 0).stream()),
                Stream.concat(taken.stream(), examined.stream()))
            .distinct()
            .limit(MAX_SUSPECTS)
            .toList();
  }

  void endRound() {
    examined = List.of();
  }

  /** Returns the first suspect in the session's database whose file is damaged. */
  Optional<Health.Faulty> check(Session session) throws SQLException, IOException {
    for (Suspect suspect : examined) {
      List<List<String>> rows = find(suspect, session);
      if (rows.isEmpty() && lost.files().contains(suspect.file()) && isHere(suspect, session)) {
        lost.remove(suspect.file()); // The relation has been dropped or rewritten.
      }
      for (List<String> row : rows) {
        String file = row.getFirst();
        boolean isSuspect = suspect.file().isEmpty() || suspect.file().equals(file);
        // The source of the clone has the same damage, so another clone would not repair it.
        if (isSuspect && !new DamagedFiles(data).includes(file)) {
          Optional<String> damage = damage(row, suspect.block(), session.inRecovery());
          if (damage.isPresent()) {
            String reason = "the file %s of %s %s".formatted(file, row.get(2), damage.get());
            return Optional.of(new Health.Faulty(reason, Health.Extent.FILE, true));
          }
        }
      }
    }
    return Optional.empty();
  }

  /** Whether the file belongs to no database other than the session's, which would know it. */
  private static boolean isHere(Suspect suspect, Session session) throws SQLException {
    return session
        .column("select oid from pg_database where datname <> current_database()")
        .stream()
        .noneMatch(database -> suspect.file().contains("/" + database + "/"));
  }

  private static List<List<String>> find(Suspect suspect, Session session) throws SQLException {
    return suspect.file().isEmpty()
        ? session.ask(
            RELATIONS + "relkind = 'i' and relname = ?::name",
            Session.Reader::texts,
            suspect.index())
        : session.rows(
            RELATIONS
                + "oid = pg_filenode_relation(%d, %d)".formatted(suspect.space(), suspect.node()));
  }

  private Optional<String> damage(List<String> row, long block, boolean inRecovery)
      throws IOException {
    String file = row.getFirst();
    Optional<String> loss = loss(row, block);
    if (loss.isPresent()) {
      if (!inRecovery && Files.notExists(data.resolve(file))) {
        missingOnPrimary.add(file);
      }
      try {
        lost.add(file);
      } catch (IOException e) { // The next check tries again, and must not miss the damage.
        LOG.debug("the loss of {} was not recorded: {}", file, e.getMessage());
      }
      return loss;
    }
    if (missingOnPrimary.remove(file)) {
      lost.remove(file);
    } else if (lost.files().contains(file)) {
      return Optional.of("has lost pages that recovery cannot restore");
    }
    Optional<ByteBuffer> page = page(file, block);
    if (page.isEmpty()) {
      return Optional.empty(); // The length is no proof, because the owner can set relpages.
    }
    return PageChecksums.isValid(page.get(), (int) block, row.get(3).equals("on"))
        ? Optional.empty()
        : Optional.of("has an invalid page in block " + block);
  }

  private Optional<String> loss(List<String> row, long block) throws IOException {
    String file = row.getFirst();
    if (Files.notExists(data.resolve(file))) {
      return Optional.of("is missing");
    } else if (!Set.of("i", "S").contains(row.get(1))) {
      return Optional.empty();
    }
    Lsn redo = Lsn.parse(row.get(4));
    Optional<ByteBuffer> first = page(file, 0);
    if (first.isEmpty()) {
      return Optional.of("is empty");
    } else if (first.get().equals(ByteBuffer.allocate(PAGE))) {
      // A new index or sequence may have zeros until the next checkpoint.
      return Optional.of("begins with zeros").filter(it -> redo.isAfter(Lsn.ZERO));
    }
    return first.get().getInt(MAGIC_POSITION) == BTREE_MAGIC
        ? brokenLink(file, block, redo)
        : Optional.empty();
  }

  /**
   * Follows some links of a B-tree: to the root, and from the pages near the suspect block and near
   * the end. PostgreSQL extends the file before it links a page, and never shortens it. If the link
   * is older than the last checkpoint, that checkpoint has also written the linked page.
   */
  private Optional<String> brokenLink(String file, long block, Lsn redo) throws IOException {
    long end = Files.size(data.resolve(file)) / PAGE;
    for (long from : List.of(0L, end - 2, end - 1, block - 2, block - 1, block + 1)) {
      ByteBuffer page = page(file, Math.max(0, from)).orElse(ByteBuffer.allocate(PAGE));
      Lsn written = new Lsn((long) page.getInt(0) << 32 | Integer.toUnsignedLong(page.getInt(4)));
      for (int position : from > 0 ? SIBLING_POSITIONS : List.of(ROOT_POSITION)) {
        long link = Integer.toUnsignedLong(page.getInt(position));
        Optional<ByteBuffer> target = page(file, link);
        if (target.isEmpty()) {
          return Optional.of("is truncated");
        } else if (redo.isAfter(written) && target.get().equals(ByteBuffer.allocate(PAGE))) {
          return Optional.of("has zeros in block " + link);
        }
      }
    }
    return Optional.empty();
  }

  /**
   * Returns a catalog of roles or databases that has lost its rows. PostgreSQL then reports only
   * that the role or the database does not exist.
   */
  Optional<String> emptyLoginCatalog() throws IOException {
    for (String file : LOGIN_CATALOGS) {
      // PostgreSQL truncates the old file of a rewritten catalog, so only zeros are proof.
      if (page(file, 0).filter(ByteBuffer.allocate(PAGE)::equals).isPresent()) {
        return Optional.of(file);
      }
    }
    return Optional.empty();
  }

  /** Reads a block of a relation; empty if its files end before it. */
  private Optional<ByteBuffer> page(String file, long block) throws IOException {
    long segment = block / PAGES_IN_A_FILE;
    ByteBuffer page = ByteBuffer.allocate(PAGE).order(ByteOrder.nativeOrder());
    try (FileChannel channel =
        FileChannel.open(data.resolve(segment == 0 ? file : file + "." + segment))) {
      boolean isWhole = channel.read(page, block % PAGES_IN_A_FILE * PAGE) == PAGE;
      return isWhole ? Optional.of(page.flip()) : Optional.empty();
    } catch (NoSuchFileException e) {
      return Optional.empty();
    }
  }
}
