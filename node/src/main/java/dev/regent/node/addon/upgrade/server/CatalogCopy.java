package dev.regent.node.addon.upgrade.server;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.Tablespaces;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Takes a base backup of the running server that contains only the system catalogs and sequences,
 * which are all that {@code pg_upgrade} reads. Every other relation becomes a sparse file of the
 * same size, so the copy needs little time and disk space. WAL replay still works on the sparse
 * files, because during a backup the first change of each page is logged as a full-page image.
 */
final class CatalogCopy {
  private static final Duration TIMEOUT = Duration.ofMinutes(30);

  /** The disk space in bytes that the copy leaves free for the running server. */
  private static final long RESERVE = 256L << 20;

  /** Relations up to this size are copied, because a sequence has exactly one page. */
  private static final long PAGE = 8192;

  /** Other files, such as configuration files, are copied up to this size. */
  private static final long SMALL_FILE = 1L << 20;

  /**
   * Selects the files of the catalogs, except those with the contents of large objects. A thousand
   * databases have too many, so the files that {@link #isNeeded} recognizes by their low numbers
   * are left out too.
   */
  static final String CATALOGS =
      """
      select pg_relation_filepath(oid) from pg_class
        where oid < 16384 and relname not in ('pg_largeobject', 'pg_largeobject_loid_pn_index')
        and pg_relation_filenode(oid) >= 16000""";

  private static final Pattern RELATION =
      Pattern.compile("((?:base|pg_tblspc/\\d+/[^/]+)/\\d+/\\d+)(_fsm|_vm)?(\\.\\d+)?");

  /** Matches the files that a base backup leaves out, and the state of this node. */
  private static final Pattern OMITTED =
      Pattern.compile(
          "pg_(wal|log|replslot|dynshmem|notify|serial|snapshots|stat_tmp|subtrans)/.*"
              + "|.*/(pgsql_tmp[^/]*|pg_internal\\.init[^/]*|t\\d+_[^/]*)|global/pg_control"
              + "|postmaster\\..*|.*\\.signal|backup_label.*|tablespace_map.*");

  /**
   * These settings keep the copy from affecting anything outside its folder. Most importantly, it
   * must not archive WAL or run subscriptions.
   */
  private static final String ISOLATION =
      """
      archive_mode = off
      max_logical_replication_workers = 0
      max_worker_processes = 0
      synchronous_standby_names = ''
      external_pid_file = ''
      logging_collector = off
      log_destination = stderr
      ssl = off
      shared_buffers = 128MB
      huge_pages = off
      ignore_invalid_pages = on
      """;

  private final Path data;
  private final Sessions sessions;
  private final Path copy;
  private final FileStore disk;
  private Set<String> catalogs = Set.of();

  /**
   * Prepares a copy of the data directory.
   *
   * @param copy the directory to create. The copy's tablespaces are created next to it
   */
  CatalogCopy(Path data, Sessions sessions, Path copy) throws IOException {
    this.data = data;
    this.sessions = sessions;
    this.copy = copy;
    this.disk = Files.getFileStore(copy.resolveSibling(""));
  }

  /** Creates the copy, recovers it with these programs, and shuts it down cleanly. */
  void create(Commands programs) throws Exception {
    Lsn start;
    try (Session backup = sessions.open(TIMEOUT)) {
      backup.run("select pg_create_physical_replication_slot('upgrade_rehearsal', true, true)");
      // With this label, LastBackup does not count the copy as a backup.
      start = Lsn.parse(backup.text("select pg_backup_start('regent_clone_rehearsal', true)"));
      catalogs = Set.copyOf(new AllDatabases(sessions).ask(CATALOGS));
      copyDirectory(data, copy);
      Files.write(copy.resolve(ControlFile.PATH), ControlFile.bytes(data));
      String stop = "select greatest(lsn, pg_last_wal_replay_lsn()), labelfile";
      List<String> end =
          backup.ask(stop + " from pg_backup_stop(false)", Session.Reader::texts).getFirst();
      Files.writeString(copy.resolve("backup_label"), end.getLast());
      copyWal(start, Lsn.parse(end.getFirst()));
    }
    isolate(programs, start);
    new SingleUserServer(programs, copy).run("template1", List.of());
  }

  private void copyDirectory(Path from, Path to) throws IOException {
    OwnerOnly.makeFolder(to);
    Folders.forEach(from, entry -> copyEntry(from, entry, to));
  }

  private void copyEntry(Path from, Path entry, Path to) throws IOException {
    String name = data.relativize(entry).toString();
    Path target = to.resolve(entry.toFile().getName());
    try {
      if (OMITTED.matcher(name).matches()) {
        return;
      }
      if (name.equals("pg_wal")) {
        OwnerOnly.makeFolder(target);
        OwnerOnly.makeFolder(target.resolve("archive_status"));
      } else if (from.endsWith(Tablespaces.FOLDER) && Files.isSymbolicLink(entry)) {
        copyTablespace(entry, target);
      } else if (Files.isDirectory(entry)) {
        copyDirectory(entry, target);
      } else if (Files.isRegularFile(entry)) {
        copyFile(name, entry, target);
      }
    } catch (NoSuchFileException e) {
      // The server has just deleted the file, and recovery will do the same.
    }
  }

  /**
   * Copies a tablespace. Only the subdirectory of the current major version is copied, because data
   * directories of other versions may use the same tablespace location.
   */
  private void copyTablespace(Path link, Path target) throws IOException {
    Path location = copy.resolveSibling("tablespace" + link.toFile().getName());
    OwnerOnly.makeFolder(location);
    Files.createSymbolicLink(target, location);
    String prefix = "PG_%s_".formatted(VersionFile.text(data));
    for (Path version : Folders.list(link)) {
      if (version.toFile().getName().startsWith(prefix)) {
        copyDirectory(version, location.resolve(version.toFile().getName()));
      }
    }
  }

  private void copyFile(String name, Path from, Path to) throws IOException {
    long size = Files.size(from);
    if (isNeeded(name, size)) {
      requireSpace(size);
      Files.copy(from, to);
      return;
    }
    try (RandomAccessFile sparse = new RandomAccessFile(to.toFile(), "rw")) {
      sparse.setLength(size);
    }
  }

  private boolean isNeeded(String name, long size) {
    Matcher relation = RELATION.matcher(name);
    if (!relation.matches()) {
      return size <= SMALL_FILE || name.startsWith("global/") || name.startsWith("pg_");
    }
    // The catalogs of template0 cannot be listed, because it accepts no connections. They are
    // recognized by their low file numbers, which initdb assigned.
    boolean hasInitialNumber =
        relation.group(1).matches(".*/(?!2613$|2683$)(\\d{1,4}|1[0-5]\\d{3})");
    return size <= PAGE || hasInitialNumber || catalogs.contains(relation.group(1));
  }

  private void copyWal(Lsn start, Lsn end) throws IOException, InterruptedException {
    // Require space for twice the WAL: once for the WAL files, and about as much again for the
    // pages that recovery writes into the sparse files.
    requireSpace(2 * end.bytesAfter(start));
    int size = ControlFile.of(copy).segmentSize();
    for (Path file : Folders.list(data.resolve("pg_wal"))) {
      String name = file.toFile().getName();
      long number = name.matches("[0-9A-F]{24}") ? WalSegment.named(name, size).number() : -1;
      boolean isInRange = number >= start.value() / size && number <= (end.value() - 1) / size;
      if (isInRange || name.endsWith(".history")) {
        Files.copy(file, copy.resolve("pg_wal").resolve(name));
      }
    }
  }

  /** Makes sure that a server in the copy cannot write to the files of the running server. */
  private void isolate(Commands programs, Lsn start) throws IOException, InterruptedException {
    Files.writeString(
        copy.resolve(FormerConfiguration.AUTO),
        ISOLATION
            + RuntimeSettings.line("hba_file", copy.resolve("pg_hba.conf").toString())
            + RuntimeSettings.line("ident_file", copy.resolve("pg_ident.conf").toString()));
    String configured = new OfflineSettings(programs, copy).value("data_directory");
    if (!Files.isSameFile(Path.of(configured), copy)) {
      throw new PostgresException("postgresql.conf sets data_directory: remove that line");
    }
    // Reject WAL that changes tablespaces, because replaying CREATE TABLESPACE would link the copy
    // to the real tablespace directory.
    WalTail wal = new WalTail(copy, ControlFile.of(copy));
    if (wal.read(start, record -> !record.changesTablespaces()).isEmpty()) {
      throw new PostgresException(
          "a tablespace was created or dropped since the last checkpoint: run CHECKPOINT on the"
              + " primary");
    }
  }

  private void requireSpace(long bytes) throws IOException {
    if (disk.getUsableSpace() < bytes + RESERVE) {
      throw new PostgresException(
          "%s has too little free disk space for a copy of the catalogs and the recent WAL"
              .formatted(copy.resolveSibling("")));
    }
  }
}
