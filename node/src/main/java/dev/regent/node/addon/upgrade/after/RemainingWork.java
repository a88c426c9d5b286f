package dev.regent.node.addon.upgrade.after;

import dev.regent.node.api.ServerContext;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.WalUsage;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists what is still to do after an upgrade. A file in the data directory describes the upgrade,
 * and is deleted when nothing remains. The list is checked against the catalogs, so it is also
 * correct on a new primary after a failover.
 */
public final class RemainingWork {
  static final String FILE = "regent.upgrade-tasks";

  /**
   * From this version on, full text search and pg_trgm use the database's collation provider
   * instead of libc.
   */
  private static final int SEARCH_USES_DATABASE_PROVIDER = 18;

  /** The old version, the new version, the last OID and the time. The failures follow. */
  private static final int HEADER_LINES = 4;

  private static final Pattern NEXT_OID = Pattern.compile("NextOID: +(\\d+)");

  private static final String WITHOUT_STATISTICS =
      """
      select format('%I.%s', current_database(), oid::regclass), 'ANALYZE ' || oid::regclass from pg_class
        where relkind in ('r', 'm') and relpersistence = 'p' and relispopulated and reltuples <> 0
          and relfilenode >= 16384
          and not exists(select from pg_statistic where starelid = pg_class.oid)
          and exists(select from pg_attribute where attrelid = pg_class.oid and attnum > 0
            and not attisdropped and attstattarget is distinct from 0)""";

  private static final String OUTDATED_EXTENSIONS =
      """
      select format('%I in the database %I', name, current_database()), format('ALTER EXTENSION %I UPDATE', name)
        from pg_available_extensions where installed_version <> default_version""";

  /**
   * PostGIS records the version of PostgreSQL for which its functions were created, such as '170'.
   * The query reads that function's source, so that it runs no code from the database. It ignores
   * an ordinary role's function, because a superuser pastes the statement.
   */
  private static final String OUTDATED_POSTGIS =
      """
      select quote_ident(current_database()),
          format('SELECT %s.postgis_extensions_upgrade()', pronamespace::regnamespace)
        from pg_proc join pg_roles owner on owner.oid = proowner
        where proname = '_postgis_scripts_pgsql_version' and rolsuper
          and substring(prosrc from '[0-9]{3}')::int / 10 <> current_setting('server_version_num')::int / 10000""";

  private static final String SEARCH_INDEXES =
      """
      select format('%I.%s', current_database(), oid::regclass), 'REINDEX INDEX CONCURRENTLY ' || oid::regclass
        from pg_index join pg_class on oid = indexrelid
        where relfilenode >= 16384
          and (select datlocprovider <> 'c' from pg_database where datname = current_database())
          and pg_get_indexdef(oid) ~ '_trgm_ops|to_tsvector\\('""";

  private final ServerContext server;
  private final Path file;

  public RemainingWork(ServerContext server) {
    this.server = server;
    this.file = server.folder().data.resolve(FILE);
  }

  /** Starts the list in a directory that {@code pg_upgrade} has just created. */
  public static void begin(Path made, Commands programs, int from, int to)
      throws IOException, InterruptedException {
    List<String> command = List.of("pg_controldata", made.toString());
    Matcher next = NEXT_OID.matcher(programs.run(Duration.ofMinutes(1), command));
    if (!next.find()) {
      throw new PostgresException("pg_controldata does not report the next OID");
    }
    Instant end = Files.getLastModifiedTime(made.resolve(ControlFile.PATH)).toInstant();
    long lastOid = Long.parseLong(next.group(1)) - 1;
    Durable.write(made.resolve(FILE), "%d\n%d\n%d\n%s\n".formatted(from, to, lastOid, end));
  }

  /** Whether Regent itself is still updating extensions and collecting statistics. */
  public boolean isCollectingStatistics() {
    return Files.exists(file.resolveSibling(AfterUpgrade.MARK));
  }

  /**
   * Records the tables and extensions that Regent has failed to analyze or update. Only those are
   * reported, because the file can outlive the upgrade by months: a restore brings it back.
   */
  void recordFailures() throws IOException, SQLException {
    if (!Files.exists(file)) {
      return;
    }
    List<String> lines = new ArrayList<>(Files.readAllLines(file).subList(0, HEADER_LINES));
    AllDatabases databases = AllDatabases.usable(server.sessions());
    lines.addAll(databases.ask(WITHOUT_STATISTICS + existedAtUpgrade(lines) + " limit 1000"));
    lines.addAll(databases.ask(OUTDATED_EXTENSIONS));
    Durable.write(file, String.join("\n", lines) + "\n");
  }

  /** Returns the remaining work. Call it only on the primary. May query every database. */
  public List<Finding> recheck() throws IOException, SQLException {
    List<Finding> findings = new ArrayList<>();
    boolean collecting = isCollectingStatistics();
    if (collecting) {
      findings.add(
          Finding.warning(
              ProblemCode.UPGRADE_NEEDS_ANALYZE,
              "is still collecting planner statistics after the upgrade, so queries may be slow",
              "wait; pg_stat_progress_analyze shows the current table"));
    }
    if (!Files.exists(file)) {
      return findings;
    }
    String text = Files.readString(file);
    List<String> lines = text.lines().toList();
    String isOld = existedAtUpgrade(lines);
    Predicate<String> hasFailed = name -> text.contains("\n" + name + "\n");
    AllDatabases databases = AllDatabases.usable(server.sessions());
    if (!collecting) {
      add(
          findings,
          ProblemCode.UPGRADE_NEEDS_ANALYZE,
          "these tables have had no planner statistics since the upgrade: ",
          databases.repairs(WITHOUT_STATISTICS + isOld, hasFailed));
      add(
          findings,
          ProblemCode.UPGRADE_NEEDS_EXTENSION_UPDATE,
          "these extensions were not updated after the upgrade: ",
          databases.repairs(OUTDATED_EXTENSIONS, hasFailed));
      add(
          findings,
          ProblemCode.UPGRADE_NEEDS_EXTENSION_UPDATE,
          "the functions of PostGIS are still those for the old version in these databases: ",
          databases.repairs(OUTDATED_POSTGIS, name -> true));
    }
    if (changesSearch(Integer.parseInt(lines.get(0)), Integer.parseInt(lines.get(1)))) {
      add(
          findings,
          ProblemCode.UPGRADE_NEEDS_REINDEX,
          "these text search indexes may miss rows since the upgrade: ",
          databases.repairs(SEARCH_INDEXES + isOld, name -> true));
    }
    if (lacksBackupSince(Instant.parse(lines.get(3)))) {
      findings.add(
          Finding.warning(
              ProblemCode.UPGRADE_NEEDS_BACKUP,
              "no backup has been taken since the upgrade or restore, so the current database cannot be restored",
              "with regent.backup.repository, wait for the backup that Regent takes; otherwise take"
                  + " a full backup (with pgBackRest, run stanza-upgrade first)"));
    }
    if (findings.isEmpty()) {
      Durable.delete(file);
    }
    return findings;
  }

  /**
   * The condition for a relation whose file existed at the time of the upgrade. A higher
   * relfilenode means that the relation has been created or rebuilt since then.
   */
  private static String existedAtUpgrade(List<String> lines) {
    return " and relfilenode <= " + Long.parseLong(lines.get(2));
  }

  /** Whether an upgrade between these versions can invalidate text search indexes. */
  public static boolean changesSearch(int from, int to) {
    return from < SEARCH_USES_DATABASE_PROVIDER && to >= SEARCH_USES_DATABASE_PROVIDER;
  }

  private boolean lacksBackupSince(Instant upgrade) {
    WalUsage usage = server.walUsage().toCompletableFuture().join();
    return usage
        .archive()
        .filter(archive -> archive.backup().filter(upgrade::isBefore).isEmpty())
        .isPresent();
  }

  private static void add(
      List<Finding> findings, ProblemCode code, String problem, AllDatabases.Repairs repairs) {
    if (!repairs.names().isEmpty()) {
      findings.add(
          Finding.warning(
              code,
              problem + repairs.names(),
              "run in psql on the primary: " + PsqlLine.of(repairs.statements())));
    }
  }
}
