package dev.regent.node.postgres.catalog;

import dev.regent.node.database.catalog.CatalogFile;
import dev.regent.node.database.catalog.Databases;
import dev.regent.node.disk.VersionFile;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;

/**
 * Finds unlogged tables. A start in recovery empties them, and Regent always starts PostgreSQL in
 * recovery (S8).
 */
public final class UnloggedTables {
  /** The offset of {@code relpersistence} in a row of {@code pg_class}. */
  private final int persistence;

  private Names found = Names.NONE;

  private UnloggedTables(int persistence) {
    this.persistence = persistence;
  }

  /** The names of the tables, each prefixed with its database's name. */
  public static Names in(Path data) throws IOException {
    int version = VersionFile.major(data);
    // PostgreSQL 18 added relallfrozen before relpersistence.
    UnloggedTables tables = new UnloggedTables(version >= 18 ? 118 : 114);
    for (Map.Entry<String, Path> database : Databases.folders(data).entrySet()) {
      CatalogFile.read(
          database.getValue(),
          CatalogFile.RELATIONS,
          relation -> tables.collect(database.getKey(), relation));
    }
    return tables.found;
  }

  private void collect(String database, ByteBuffer relation) {
    if (relation.get(persistence) == 'u' && relation.get(persistence + 1) == 'r') {
      found = found.and(database + "." + CatalogFile.name(relation, 4));
    }
  }
}
