package dev.regent.node.instance.health;

import static dev.regent.node.instance.copy.PageChecksums.PAGES_IN_A_FILE;

import dev.regent.core.values.Health;
import dev.regent.node.instance.copy.PageChecksums;
import dev.regent.node.instance.health.RelationFile.Flaw;
import dev.regent.node.postgres.directory.LossMark;
import dev.regent.node.postgres.sql.Checkpoints;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Suspect;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides from its files whether a table or an index is damaged (S20). The relation is never
 * queried, because planning a query may run its owner's functions.
 *
 * <p>A flaw counts only if it is read twice while the catalog lists the file. A flaw in the content
 * also needs a checkpoint between the two reads, because new pages are zeros until then.
 */
final class DamagedRelations {
  static final Pattern PATH =
      Pattern.compile(
          "(?:global|(?:base|pg_tblspc/\\d{1,10}/\\w+)/(?<database>\\d{1,10}))/(?<node>\\d{1,10})");

  private static final Logger LOG = LoggerFactory.getLogger(DamagedRelations.class);

  /** PostgreSQL reads at most this many pages at once, and its error names the first. */
  private static final int PAGES_IN_A_READ = 128;

  private static final int MAX_SIGHTINGS = 1000;

  /** A client can make the node request a checkpoint, so the node does that only this often. */
  private static final Duration CHECKPOINT_INTERVAL = Duration.ofSeconds(30);

  /** The access method of an extension may leave its files empty. */
  private static final String RELATIONS =
      """
      select pg_relation_filepath(oid), relname, relkind in ('r', 't') is_table, relpages,
          relkind in ('i', 'S') and relam < 16384 is_structured,
          current_setting('data_checksums') = 'on' checksums
        from pg_class where oid not in (select indexrelid from pg_index where not indisvalid)
         and relpersistence = 'p' and %s and\s"""
          .formatted(PageChecksums.HAS_USUAL_SIZES);

  private record Relation(RelationFile files, String name, boolean isTable, long pages) {}

  /** A flaw, its {@link DatabaseVersion}, and the end of the WAL just after it was first read. */
  private record Sighting(Flaw flaw, long database, Lsn at) {}

  /** The result of an examination. */
  sealed interface Verdict {}

  record Intact() implements Verdict {}

  /** A flaw has to be read again, or a checkpoint is awaited. */
  record Undecided() implements Verdict {}

  /** The session's database has no such relation. */
  record Absent() implements Verdict {}

  record Damaged(Health.Faulty fault) implements Verdict {}

  private final Path data;
  private final Sessions sessions;
  private final Supplier<Optional<Upstream>> primary;
  private final Map<List<?>, Sighting> sightings = new ConcurrentHashMap<>();
  private final Deadline nextCheckpoint = Deadline.expired(CHECKPOINT_INTERVAL);

  /** The tables whose files a running primary lacks. Its queries fail instead of omitting rows. */
  private final Set<String> missingOnPrimary = ConcurrentHashMap.newKeySet();

  DamagedRelations(Path data, Sessions sessions, Supplier<Optional<Upstream>> primary) {
    this.data = data;
    this.sessions = sessions;
    this.primary = primary;
  }

  void noteExit() {
    missingOnPrimary.clear();
    sightings.clear();
  }

  /** Returns the loss because of which queries would omit committed rows, if there is one. */
  Optional<Health.Faulty> loss() throws IOException {
    return LossMark.in(data).files().stream()
        .filter(it -> it.startsWith(CommitLog.FOLDER) || PATH.matcher(it).matches())
        .filter(it -> !missingOnPrimary.contains(it))
        .findFirst()
        .map(
            file ->
                new Health.Faulty(
                    "the file %s was lost, so queries would omit committed rows".formatted(file),
                    Health.Extent.ROWS,
                    true,
                    file.startsWith(CommitLog.FOLDER) ? Suspect.SERVER : Suspect.ofFile(file, 0)));
  }

  /** Returns the files of the indexes with this name in the session's database. */
  static List<String> filesOfIndex(String name, Session session) throws SQLException {
    return session
        .ask(RELATIONS + "relkind = 'i' and relname = ?::name", Session.Reader::texts, name)
        .stream()
        .map(List::getFirst)
        .toList();
  }

  /** Returns the name of the database that has this file; empty if it has been dropped. */
  static Optional<String> databaseOf(String file, Session session) throws SQLException {
    Matcher path = PATH.matcher(file);
    if (!path.matches()) {
      return Optional.empty();
    }
    String oid = path.group("database");
    String condition = oid == null ? "datname = current_database()" : "oid::int8 = " + oid;
    return session.column("select datname from pg_database where " + condition).stream()
        .findFirst();
  }

  /**
   * Examines a relation of the session's database, and updates the {@link LossMark}.
   *
   * @param isWhole whether to read the whole file that has the suspect block
   */
  Verdict examine(Suspect suspect, boolean isWhole, Session session)
      throws SQLException, IOException {
    String file = suspect.file();
    Lsn redo = session.lsn("select redo_lsn from pg_control_checkpoint()");
    Relation relation = find(file, session).orElse(null);
    if (relation == null) {
      forgetIfDropped(file, session);
      return new Absent();
    }
    long block = suspect.block();
    Optional<Flaw> flaw =
        isWhole
            ? relation.files().flaw(block, block - block % PAGES_IN_A_FILE, PAGES_IN_A_FILE)
            : relation.files().flaw(block, block, PAGES_IN_A_READ);
    boolean wasListed = relation.isTable() && LossMark.unverifiedIn(data).files().contains(file);
    if (flaw.isEmpty() && wasListed) {
      flaw = relation.files().gap(relation.pages());
    }
    List<?> key = List.of(suspect, isWhole);
    boolean needsBlock = isWhole && relation.isTable() && (block > 0 || relation.pages() > 0);
    if (flaw.isEmpty() && needsBlock && !relation.files().hasContentIn(block)) {
      // PostgreSQL accepts a truncated or zeroed table, but it is no intact copy of that block.
      checkpoint(session);
      return new Undecided();
    }
    if (flaw.isEmpty()) {
      sightings.remove(key);
      LossMark.unverifiedIn(data).remove(file);
      if (missingOnPrimary.contains(file)) { // Only an operator can have put the file back.
        LossMark.in(data).remove(file);
        missingOnPrimary.remove(file);
      }
      return new Intact();
    }
    if (!isConfirmed(key, file, flaw.get(), redo, session) || find(file, session).isEmpty()) {
      return new Undecided();
    }
    boolean isMissing = flaw.get().kind() == RelationFile.Kind.MISSING;
    if (relation.isTable() && (isMissing || wasListed)) {
      recordLoss(file, isMissing && !session.inRecovery());
    }
    String reason = "the file %s of %s %s".formatted(file, relation.name(), flaw.get().text());
    return new Damaged(
        new Health.Faulty(
            reason, Health.Extent.FILE, true, Suspect.ofFile(file, flaw.get().block())));
  }

  private boolean isConfirmed(List<?> key, String file, Flaw flaw, Lsn redo, Session session)
      throws SQLException {
    // A checkpoint cannot create a file or make it readable, and would crash the server on it.
    boolean needsCheckpoint = flaw.kind() == RelationFile.Kind.CONTENT;
    Sighting first = sightings.get(key);
    // A client can create another database whose files have the same paths.
    long database =
        file.startsWith("global") ? DatabaseVersion.UNKNOWN : DatabaseVersion.of(session);
    if (first == null || !first.flaw().equals(flaw) || first.database() != database) {
      if (sightings.size() >= MAX_SIGHTINGS) {
        sightings.clear();
      }
      Lsn end =
          session.lsn(
              "select case when pg_is_in_recovery() then pg_last_wal_replay_lsn() else pg_current_wal_insert_lsn() end");
      sightings.put(key, new Sighting(flaw, database, end));
    } else if (!needsCheckpoint || !first.at().isAfter(redo)) {
      return true;
    }
    if (needsCheckpoint) {
      checkpoint(session);
    }
    return false;
  }

  /** A standby can make a restartpoint only after it has replayed a checkpoint of the primary. */
  private void checkpoint(Session session) throws SQLException {
    boolean isStandby = session.inRecovery();
    boolean isDue = nextCheckpoint.hasPassed();
    if (isDue) {
      nextCheckpoint.renew();
    }
    try {
      Optional<Upstream> upstream = primary.get().filter(it -> isStandby && isDue);
      if (upstream.isPresent()) {
        new Checkpoints(sessions).runOn(upstream.get());
      }
      if (isStandby || isDue) {
        session.run("checkpoint");
      }
    } catch (SQLException | IOException e) {
      LOG.warn(
          "cannot examine a file that may be damaged, because a checkpoint failed: {}",
          Failures.describe(e));
    }
  }

  private void recordLoss(String file, boolean failsQueries) {
    if (failsQueries) {
      missingOnPrimary.add(file);
    }
    try {
      LossMark.in(data).add(file);
      LossMark.unverifiedIn(data).remove(file);
    } catch (IOException e) { // The next check tries again, and this one must not miss the damage.
      LOG.debug("the loss of {} was not recorded: {}", file, e.getMessage());
    }
  }

  /** Removes the marks of a file whose relation has been dropped or rewritten. */
  private void forgetIfDropped(String file, Session session) throws SQLException, IOException {
    if (LossMark.allIn(data).contains(file)
        && databaseOf(file, session).stream()
            .allMatch(session.text("select current_database()")::equals)) {
      LossMark.in(data).remove(file);
      LossMark.unverifiedIn(data).remove(file);
    }
  }

  private Optional<Relation> find(String file, Session session) throws SQLException {
    Matcher path = PATH.matcher(file);
    if (!path.matches()) {
      return Optional.empty();
    }
    // The column is 0 for some catalogs. pg_filenode_relation fails on some temporary tables.
    String query =
        RELATIONS
            + "relfilenode::int8 in (0, %s) and pg_relation_filepath(oid) = ?"
                .formatted(path.group("node"));
    return session.ask(
        query, rows -> rows.next() ? Optional.of(relation(file, rows)) : Optional.empty(), file);
  }

  private Relation relation(String file, ResultSet row) throws SQLException {
    return new Relation(
        new RelationFile(data, file, row.getBoolean("is_structured"), row.getBoolean("checksums")),
        row.getString("relname"),
        row.getBoolean("is_table"),
        row.getLong("relpages"));
  }
}
