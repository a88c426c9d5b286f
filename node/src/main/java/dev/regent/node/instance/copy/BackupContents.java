package dev.regent.node.instance.copy;

import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.Tablespaces;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which files of a data directory belong in a base backup. It excludes the files that
 * PostgreSQL's manual says to omit. It also excludes unlogged and temporary tables, which a start
 * in recovery would empty anyway.
 */
final class BackupContents {
  /** Folders that must exist but be empty. WAL and tablespaces are copied separately. */
  private static final Set<String> EMPTIED =
      Set.of(
          "pg_dynshmem",
          "pg_notify",
          "pg_replslot",
          "pg_serial",
          "pg_snapshots",
          "pg_stat_tmp",
          "pg_subtrans",
          Tablespaces.FOLDER,
          "pg_wal");

  private static final Set<String> EXCLUDED =
      Set.of(
          "backup_label",
          "backup_label.old",
          "backup_manifest",
          "current_logfiles",
          "postgresql.auto.conf.tmp",
          "postmaster.opts",
          "postmaster.pid",
          "tablespace_map",
          "tablespace_map.old",
          ControlFile.PATH);

  private static final Pattern RELATION = Pattern.compile("(\\d+)(_fsm|_vm)?(\\.\\d+)?");
  private static final Pattern TEMPORARY = Pattern.compile("t\\d+_\\d+(_\\w+)?(\\.\\d+)?");

  private BackupContents() {}

  /**
   * Whether a file or folder belongs in the backup.
   *
   * @param path relative to the data directory
   * @param siblings all names in its folder
   */
  static boolean has(String path, Set<String> siblings) {
    String name = path.substring(path.lastIndexOf('/') + 1);
    boolean hasTables = path.startsWith("base/") || path.startsWith(Tablespaces.FOLDER + "/");
    return !EXCLUDED.contains(path)
        && !name.startsWith("pgsql_tmp")
        && !name.startsWith("pg_internal.init")
        && !(hasTables && isLostInRecovery(name, siblings));
  }

  /** Whether the content of this folder belongs in the backup. */
  static boolean hasContentOf(String folder) {
    return !EMPTIED.contains(folder);
  }

  private static boolean isLostInRecovery(String name, Set<String> siblings) {
    Matcher relation = RELATION.matcher(name);
    return TEMPORARY.matcher(name).matches()
        || (relation.matches() && siblings.contains(relation.group(1) + "_init"));
  }
}
