package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.catalog.CatalogFile;
import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.BoundedMap;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Lines;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers the names and files that tables have had, because the WAL has only file numbers. It
 * reads the catalogs' files instead of opening sessions, so it takes no lock, runs no client's code
 * and needs no running server. Not thread-safe.
 */
public final class NameStore {
  private static final Logger LOG = LoggerFactory.getLogger(NameStore.class);

  /** How many rows are kept for a database. Those that left its catalogs first are dropped. */
  static final int MAX_ROWS = 50_000;

  /** The number under which the WAL and this store refer to the shared catalogs. */
  static final int SHARED = 0;

  private final Path data;
  private final Path root;

  /** When each stored catalog had last been written, by its file in the store. */
  private final Map<Path, FileTime> stored = new HashMap<>();

  public NameStore(BackupSettings settings) {
    data = settings.node().postgres().dataDirectory();
    root = settings.folder().resolve("names");
  }

  /** Adds the rows of all catalogs that have changed on disk. */
  public void update() throws InterruptedException {
    try {
      Path folder = root.resolve(ControlFile.of(data).systemId());
      Map<Path, Path> catalogs = new HashMap<>();
      folders().forEach((oid, path) -> catalogs.put(file(folder, oid), path));
      OwnerOnly.makeFolder(root);
      OwnerOnly.makeFolder(folder);
      stored.keySet().retainAll(catalogs.keySet());
      for (Path file : Folders.list(folder)) {
        if (!catalogs.containsKey(file)) {
          Durable.delete(file);
        }
      }
      for (Map.Entry<Path, Path> each : catalogs.entrySet()) {
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
        update(each.getKey(), each.getValue());
      }
    } catch (IOException | PostgresException e) {
      // The data directory is absent or incomplete during a clone.
      LOG.debug("cannot store the names of tables: {}", Failures.describe(e));
    }
  }

  private void update(Path file, Path catalogs) {
    try {
      FileTime modified = CatalogFile.lastModified(catalogs, catalogsIn(catalogs).getFirst());
      if (modified.equals(stored.get(file))) {
        return;
      }
      BoundedMap<String, Boolean> lines = new BoundedMap<>(MAX_ROWS);
      readStored(file, line -> lines.putLast(line, false));
      readFiles(catalogs, row -> lines.putLast(row.line(), lines.getOrDefault(row.line(), true)));
      if (lines.containsValue(true)) {
        Durable.write(file, String.join("\n", lines.keySet()) + "\n");
      }
      stored.put(file, modified);
    } catch (IOException | PostgresException e) {
      // The database may have been dropped, or a page was being written. The next run tries again.
      LOG.debug("cannot store the names in {}: {}", catalogs, Failures.describe(e));
    }
  }

  /**
   * Passes on the stored rows of a database, and then those in its files. A later row is newer.
   * Whatever cannot be read is left out.
   */
  void read(String systemId, int database, Consumer<CatalogRow> rows) throws InterruptedException {
    try {
      readStored(
          file(root.resolve(systemId), database), line -> CatalogRow.parse(line).ifPresent(rows));
      Path catalogs = ControlFile.belongsTo(data, systemId) ? folders().get(database) : null;
      if (catalogs != null) {
        readFiles(catalogs, rows);
      }
    } catch (IOException | PostgresException e) {
      LOG.debug("cannot read the names of tables: {}", Failures.describe(e));
    }
  }

  private static Path file(Path folder, int database) {
    return folder.resolve(Integer.toUnsignedString(database));
  }

  private Map<Integer, Path> folders() throws IOException {
    Map<Integer, Path> folders = new HashMap<>(Map.of(SHARED, data.resolve("global")));
    for (Path folder : Databases.folders(data).values()) {
      folders.put(Integer.parseUnsignedInt(folder.getFileName().toString()), folder);
    }
    return folders;
  }

  private static List<Integer> catalogsIn(Path folder) {
    return folder.endsWith("global") ? List.of(CatalogRow.DATABASES) : CatalogRow.OF_DATABASE;
  }

  private void readFiles(Path folder, Consumer<CatalogRow> rows) throws IOException {
    int major = VersionFile.major(data);
    for (int catalog : catalogsIn(folder)) {
      CatalogFile.readAllVersions(
          folder, catalog, row -> CatalogRow.of(catalog, row, major).ifPresent(rows));
    }
  }

  private static void readStored(Path file, Consumer<String> lines) throws IOException {
    if (Files.exists(file)) {
      try (InputStream in = Files.newInputStream(file)) {
        new Lines(lines).read(in);
      }
    }
  }
}
