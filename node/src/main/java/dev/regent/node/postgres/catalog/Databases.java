package dev.regent.node.postgres.catalog;

import dev.regent.node.disk.Folders;
import dev.regent.node.disk.VersionFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Lists the databases of a data directory from its files. */
public final class Databases {

  /** The offset of {@code datistemplate} in a row of {@code pg_database} in PostgreSQL 15 to 19. */
  private static final int IS_TEMPLATE_OFFSET = 77;

  /** This file identifies the directory that holds a database's catalogs. */
  private static final String MAP = "pg_filenode.map";

  private Databases() {}

  /** Maps each database name to the directory with its catalogs, which may be in any tablespace. */
  public static Map<String, Path> folders(Path data) throws IOException {
    List<Path> places = new ArrayList<>(List.of(data.resolve("base")));
    String version = VersionFile.text(data);
    for (Path space : Folders.list(data.resolve("pg_tblspc"))) {
      places.addAll(ofVersion(space, version));
    }
    Map<String, Path> folders = new LinkedHashMap<>();
    CatalogFile.names(data.resolve("global"), CatalogFile.DATABASES)
        .forEach(
            (number, name) ->
                places.stream()
                    .map(place -> place.resolve(number))
                    .filter(folder -> Files.isRegularFile(folder.resolve(MAP)))
                    .findFirst()
                    .ifPresent(folder -> folders.put(name, folder)));
    return folders;
  }

  /** Returns this version's subdirectories of a tablespace, which several versions may share. */
  private static List<Path> ofVersion(Path space, String version) throws IOException {
    if (!Files.isDirectory(space)) {
      return List.of(); // The symbolic link is broken.
    }
    return Folders.list(space, "PG_%s_*".formatted(version));
  }

  /**
   * Returns the database names. Templates come last, because a session in a template blocks {@code
   * CREATE DATABASE}.
   */
  public static List<String> in(Path data) throws IOException {
    List<String> databases = new ArrayList<>();
    List<String> templates = new ArrayList<>();
    CatalogFile.read(
        data.resolve("global"),
        CatalogFile.DATABASES,
        row ->
            (row.get(IS_TEMPLATE_OFFSET) == 0 ? databases : templates)
                .add(CatalogFile.name(row, 4)));
    databases.addAll(templates);
    return databases;
  }
}
