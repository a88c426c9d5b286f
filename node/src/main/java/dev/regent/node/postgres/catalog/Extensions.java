package dev.regent.node.postgres.catalog;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Reads the installed extensions from the catalog files of a data directory. */
public final class Extensions {
  private static final int PG_EXTENSION_OID = 3079;

  private Extensions() {}

  /** Maps each extension name to the databases in which it is installed. */
  public static Map<String, List<String>> in(Path data) throws IOException {
    Map<String, List<String>> found = new TreeMap<>();
    for (Map.Entry<String, Path> database : Databases.folders(data).entrySet()) {
      CatalogFile.names(database.getValue(), PG_EXTENSION_OID)
          .values()
          .forEach(
              name ->
                  found.computeIfAbsent(name, ignored -> new ArrayList<>()).add(database.getKey()));
    }
    return found;
  }
}
