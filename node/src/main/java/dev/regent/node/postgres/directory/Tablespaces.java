package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Copy;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Manages the tablespaces of this member's data directories (copies). Tablespaces are outside the
 * data directory, at the same path on every member. The old copy is kept until a clone is complete
 * (S13), so each clone gets its own subfolder in each tablespace.
 */
public final class Tablespaces {
  /** The folder of a data directory with links to its tablespaces. */
  public static final String FOLDER = "pg_tblspc";

  /** The name prefix of the folder that a clone gets in each tablespace. */
  private static final String OWN = "regent.";

  /** PostgreSQL's prefix for its folder in a tablespace; the major version follows. */
  private static final String CONTENTS = "PG_";

  private static final String LOCATIONS =
      "select oid, pg_tablespace_location(oid) from pg_tablespace"
          + " where pg_tablespace_location(oid) like '/%'";

  /** The developer option {@code allow_in_place_tablespaces} creates folders instead of links. */
  private static final String IN_PLACE =
      "select oid from pg_tablespace where pg_tablespace_location(oid) like 'pg_tblspc/%'";

  /**
   * The file that lists the tablespace folders that a clone may have created. The list is needed to
   * find the folders of an interrupted clone, because the clone's {@code pg_tblspc} gets its links
   * to those folders only when the clone is complete.
   */
  private final Path list;

  Tablespaces(Path list) {
    this.list = list;
  }

  /**
   * The tablespaces of a clone.
   *
   * @param folders maps each tablespace path on the source to the local folder
   * @param bytes the space needed on each file system
   */
  public record Places(Map<Path, Path> folders, Map<FileStore, Long> bytes) {
    public long total() {
      return bytes.values().stream().mapToLong(Long::longValue).sum();
    }
  }

  /** Whether an interrupted clone has folders for exactly the tablespaces of this server. */
  public boolean match(Session source) throws SQLException, IOException {
    return listed().stream().allMatch(Files::isDirectory)
        && places(listed()).equals(places(sourceTablespaces(source).values()));
  }

  private static Set<Path> places(Collection<Path> locations) {
    return locations.stream().map(Tablespaces::place).collect(Collectors.toSet());
  }

  /** The folders of the current or interrupted clone. */
  public List<Path> listed() throws IOException {
    return Files.exists(list)
        ? Files.readAllLines(list).stream().map(Path::of).toList()
        : List.of();
  }

  /**
   * Creates the folders before the copy begins, so that a permission problem is found early. The
   * folders of an interrupted clone are used again, unless {@link #clear} has deleted them.
   */
  public synchronized Places make(Session source, Copy clone) throws SQLException, IOException {
    String name =
        listed().stream().map(it -> it.toFile().getName()).findAny().orElse(OWN + clone.id());
    Map<String, Path> sourceTablespaces = sourceTablespaces(source);
    Map<Path, Path> folders = new LinkedHashMap<>();
    Map<FileStore, Long> bytes = new HashMap<>();
    for (Map.Entry<String, Path> each : make(sourceTablespaces, name).entrySet()) {
      folders.put(sourceTablespaces.get(each.getKey()), each.getValue());
      bytes.merge(Files.getFileStore(each.getValue()), size(source, each.getKey()), Long::sum);
    }
    return new Places(folders, bytes);
  }

  /**
   * Creates a folder for the new data directory in each tablespace. The keys of the given map and
   * of the returned map are tablespace OIDs.
   */
  Map<String, Path> make(Map<String, Path> locations, Copy copy) throws IOException {
    return make(locations, OWN + copy.id());
  }

  private Map<String, Path> make(Map<String, Path> locations, String name) throws IOException {
    Map<String, Path> folders = new LinkedHashMap<>();
    locations.forEach((space, at) -> folders.put(space, place(at).resolve(name)));
    if (!folders.isEmpty()) {
      Durable.write(
          list, folders.values().stream().map(Path::toString).collect(Collectors.joining("\n")));
    }
    for (Path folder : folders.values()) {
      try {
        Files.createDirectories(folder);
      } catch (IOException e) {
        throw new PostgresException(
            ("the node's user cannot create a directory in the tablespace at %s (%s):"
                    + " make that user the owner of the tablespace directory")
                .formatted(place(folder), Failures.describe(e)),
            e);
      }
    }
    return folders;
  }

  /**
   * Links a clone to its tablespaces, and returns the paths of their contents, relative to the data
   * directory. Call this after the backup has begun, because the WAL creates later tablespaces.
   *
   * @param folders the result of {@link #make}
   */
  public static List<String> link(Session source, Path clone, Map<Path, Path> folders)
      throws SQLException, IOException {
    String catalog = source.text("select catalog_version_no from pg_control_system()");
    Path links = clone.resolve(FOLDER);
    OwnerOnly.makeFolder(links);
    for (String space : linkedTablespaces(clone).keySet()) {
      Files.delete(links.resolve(space));
    }
    List<String> spaces = new ArrayList<>(source.column(IN_PLACE));
    for (Map.Entry<String, Path> each : sourceTablespaces(source).entrySet()) {
      Path folder = folders.get(each.getValue());
      if (folder == null) {
        throw new PostgresException(
            "the source has created the tablespace at %s during the clone"
                .formatted(each.getValue()));
      }
      Files.createSymbolicLink(links.resolve(each.getKey()), folder);
      spaces.add(each.getKey());
    }
    String version = "%s%d_%s".formatted(CONTENTS, source.majorVersion(), catalog);
    return spaces.stream().map(space -> String.join("/", FOLDER, space, version)).toList();
  }

  /** Deletes the list of tablespace folders, but not the folders themselves. */
  void forget() throws IOException {
    Durable.delete(list);
  }

  /**
   * Returns the size of the databases in a tablespace. It adds up the file sizes, because the
   * session's role is not allowed to call {@code pg_tablespace_size}.
   */
  private static long size(Session source, String space) throws SQLException {
    return Long.parseLong(
        source.text(
            """
            select coalesce(sum((pg_stat_file(place || '/' || file, true)).size), 0)
            from (
              select 'pg_tblspc/%1$s/' || version || '/' || base as place
              from pg_ls_dir('pg_tblspc/%1$s', true, false) version,
                pg_ls_dir('pg_tblspc/%1$s/' || version, true, false) base
              where starts_with(version, 'PG_')) bases,
            pg_ls_dir(place, true, false) file\
            """
                .formatted(space)));
  }

  /**
   * Fails if {@code pg_rewind} would damage a tablespace. {@code pg_rewind} treats every file in a
   * tablespace directory as part of the tablespace, and it creates a missing tablespace at the path
   * that the source uses.
   */
  public static void checkRewind(Session source, Path copy) throws SQLException, IOException {
    Map<String, Path> ours = linkedTablespaces(copy);
    for (String space : sourceTablespaces(source).keySet()) {
      if (!ours.containsKey(space)) {
        throw new PostgresException(
            "the source has tablespace %s, which this data directory lacks".formatted(space));
      }
      refuse(unknownContents(source, space));
    }
    for (Path location : ours.values()) {
      for (Path each : Folders.list(location)) {
        refuse(each.toFile().getName().startsWith(CONTENTS) ? "" : each.toString());
      }
    }
  }

  private static String unknownContents(Session source, String space) throws SQLException {
    return source.text(
        """
        select 'pg_tblspc/%1$s/' || entry from pg_ls_dir('pg_tblspc/%1$s', true, false) entry
        where not starts_with(entry, 'PG_')\
        """
            .formatted(space));
  }

  private static void refuse(String unknownContents) {
    if (!unknownContents.isEmpty()) {
      throw new PostgresException(
          unknownContents
              + " is inside a tablespace directory but does not belong to the tablespace, so"
              + " pg_rewind could damage it: move it elsewhere");
    }
  }

  /** Deletes the tablespaces of an unfinished clone. */
  synchronized void clear(Path data) throws IOException {
    if (Files.exists(list)) {
      Collection<Path> used = linkedTablespaces(data).values();
      for (Path folder : listed()) {
        if (!used.contains(folder)) {
          Durable.deleteTree(folder);
        }
      }
      Durable.delete(list);
    }
  }

  /**
   * Deletes the data directory {@code copy} and its tablespaces, except for files that the data
   * directory {@code other} also uses. After an upgrade, the old and the new directory use the same
   * tablespace location, each with a folder for its own major version.
   */
  static void deleteWithCopy(Path copy, Path other) throws IOException {
    Path version = copy.resolve(VersionFile.NAME);
    boolean sameVersion = versionOf(copy).equals(versionOf(other));
    Collection<Path> used = linkedTablespaces(other).values();
    for (Path location : linkedTablespaces(copy).values()) {
      if (!used.contains(location) && isOwn(location)) {
        Durable.deleteTree(location);
      } else if (!used.contains(location) || !sameVersion) {
        deleteContents(location, version);
      }
    }
    WalFolder.delete(copy, other);
    Durable.deleteTree(copy);
  }

  private static String versionOf(Path copy) throws IOException {
    return VersionFile.existsIn(copy) ? VersionFile.text(copy) : "";
  }

  /**
   * Deletes only the folder of this major version. Other folders may belong to other servers.
   *
   * @param version the copy's {@code PG_VERSION} file. If it is missing, an earlier attempt has
   *     already deleted the contents
   */
  private static void deleteContents(Path location, Path version) throws IOException {
    if (Files.isDirectory(location) && Files.exists(version)) {
      String pattern = CONTENTS + Files.readString(version).strip() + "_*";
      for (Path each : Folders.list(location, pattern)) {
        Durable.deleteTree(each);
      }
    }
  }

  /** Returns the tablespace location that the operator chose, without a clone's subfolder. */
  private static Path place(Path location) {
    return isOwn(location) ? location.resolveSibling("") : location;
  }

  private static boolean isOwn(Path location) {
    return location.toFile().getName().startsWith(OWN);
  }

  /** The paths of the source's tablespaces, by object identifier. */
  private static Map<String, Path> sourceTablespaces(Session source) throws SQLException {
    return source.ask(
        LOCATIONS,
        rows -> {
          Map<String, Path> locations = new LinkedHashMap<>();
          while (rows.next()) {
            locations.put(rows.getString(1), Path.of(rows.getString(2)));
          }
          return locations;
        });
  }

  /** The paths of a copy's tablespaces, by object identifier. */
  private static Map<String, Path> linkedTablespaces(Path copy) throws IOException {
    Map<String, Path> locations = new HashMap<>();
    Path folder = copy.resolve(FOLDER);
    if (Files.isDirectory(folder)) {
      for (Path link : Folders.list(folder)) {
        if (Files.isSymbolicLink(link)) {
          locations.put(link.toFile().getName(), Files.readSymbolicLink(link));
        }
      }
    }
    return locations;
  }
}
