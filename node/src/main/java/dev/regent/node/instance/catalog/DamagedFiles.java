package dev.regent.node.instance.catalog;

import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Lists the files that had checksum failures when this data directory was cloned. The list is
 * stored in the data directory until an operator has repaired the files. A file is no longer
 * reported once its table has been rewritten.
 */
public final class DamagedFiles {
  private static final String LIST = "regent.damaged";
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Matches a checksum warning from the source server. */
  private static final Pattern WARNING =
      Pattern.compile("checksum verification failed in file \"(?:\\./)?([^\"]+)\"");

  /**
   * Matches the path of a relation file: the tablespace (optional), the database and the filenode.
   */
  private static final Pattern FILE =
      Pattern.compile("(?:base|global|pg_tblspc/(\\d+)/[^/]+)/(?:(\\d+)/)?(\\d+)(?:[_.]\\w+)?");

  private final Path list;

  /** Names the member on whose disk the damage was found. Regent 0.5.0 did not write this file. */
  private final Path source;

  public DamagedFiles(Path data) {
    this.list = data.resolve(LIST);
    this.source = data.resolve(LIST + "-source");
  }

  /**
   * The damaged files that {@code pg_basebackup} reported; empty if it failed for another reason.
   */
  public static List<String> in(String output) {
    return output.contains("checksum error occurred")
        ? WARNING.matcher(output).results().map(found -> found.group(1)).distinct().toList()
        : List.of();
  }

  public void note(List<String> files, MemberId from) throws IOException {
    Durable.write(source, from.name());
    Durable.write(list, String.join("\n", files));
  }

  /** Returns the paths, relative to the data directory. */
  public List<String> files() throws IOException {
    return Files.exists(list) ? Files.readAllLines(list) : List.of();
  }

  /** Describes the damaged relations, except those that have been rewritten since the clone. */
  public List<Finding> recheck(Sessions sessions) throws SQLException, IOException {
    if (!Files.exists(list)) {
      return List.of();
    }
    List<Finding> caveats = new ArrayList<>();
    String origin =
        Files.exists(source)
            ? Files.readString(source)
            : "the member that this one was cloned from";
    for (String file : files()) {
      String table = table(file, sessions);
      if (!table.isEmpty()) {
        caveats.add(
            Finding.warning(
                ProblemCode.DATA_CORRUPTED,
                "%s has damaged pages, both here and on %s".formatted(table, origin),
                ("check the disk of %s. Another member, or data that this member has set aside, may have"
                        + " the intact pages: run regent explain DATA_CORRUPTED")
                    .formatted(origin)));
      }
    }
    if (caveats.isEmpty()) {
      Durable.delete(list);
      Durable.delete(source);
    }
    return caveats;
  }

  private static String table(String file, Sessions sessions) throws SQLException {
    Matcher path = FILE.matcher(file);
    if (!path.matches()) {
      return file;
    }
    String database = "postgres"; // Shared catalogs are visible in every database.
    if (path.group(2) != null) {
      try (Session session = sessions.open(TIMEOUT)) {
        database = session.text("select datname from pg_database where oid = " + path.group(2));
      }
    }
    if (database.isEmpty()) {
      return "";
    }
    String space = path.group(1) == null ? file.startsWith("global") ? "1664" : "0" : path.group(1);
    try (Session session = sessions.open(database, TIMEOUT)) {
      String table =
          session.text(
              "select coalesce(pg_filenode_relation(%s, %s)::regclass::text, '')"
                  .formatted(space, path.group(3)));
      return table.isEmpty() ? "" : "%s in the database %s".formatted(table, database);
    }
  }
}
