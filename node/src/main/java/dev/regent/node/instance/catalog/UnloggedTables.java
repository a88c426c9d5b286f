package dev.regent.node.instance.catalog;

import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.catalog.CatalogFile;
import dev.regent.node.postgres.catalog.Databases;
import dev.regent.node.postgres.sql.PsqlLine;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.syntax.Quoted;
import dev.regent.protocol.text.Names;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Finds unlogged tables. A start in recovery empties them, and Regent always starts PostgreSQL in
 * recovery (S8).
 */
public final class UnloggedTables {
  /** The OID of {@code pg_namespace}. */
  private static final int SCHEMAS = 2615;

  /** The offset of {@code relnamespace} in a row of {@code pg_class}. */
  private static final int SCHEMA = 68;

  private record Table(long oid, String schema, String name) {}

  /** The offset of {@code relpersistence} in a row of {@code pg_class}. */
  private final int persistence;

  private final Map<String, Path> folders;

  /** The tables that {@link #names} lists, by database. */
  private final Map<String, List<Table>> listed = new LinkedHashMap<>();

  private Names found = Names.NONE;

  UnloggedTables(Path data) throws IOException {
    // PostgreSQL 18 added relallfrozen before relpersistence.
    persistence = VersionFile.major(data) >= 18 ? 118 : 114;
    folders = Databases.folders(data);
    for (Map.Entry<String, Path> database : folders.entrySet()) {
      try {
        CatalogFile.read(
            database.getValue(), CatalogFile.RELATIONS, row -> collect(database.getKey(), row));
      } catch (NoSuchFileException | PostgresException e) {
        // A database that is damaged or has just been dropped must not hide the other findings.
      }
    }
  }

  /** The names of the tables, each prefixed with its database's name. */
  public static Names in(Path data) throws IOException {
    return new UnloggedTables(data).names();
  }

  Names names() {
    return found;
  }

  /**
   * Returns the statements that make the listed tables logged. Older tables come first, because a
   * logged table cannot refer to an unlogged one.
   */
  List<PsqlLine.Statement> statements() throws IOException {
    List<PsqlLine.Statement> all = new ArrayList<>();
    for (Map.Entry<String, Path> database : folders.entrySet()) {
      List<Table> tables = new ArrayList<>(listed.getOrDefault(database.getKey(), List.of()));
      tables.sort(Comparator.comparing(Table::oid));
      Map<String, String> schemas = schemasOf(tables, database.getValue());
      for (Table table : tables) {
        String schema = schemas.get(table.schema());
        if (schema != null) { // A new schema may not have been written to the file yet.
          all.add(
              new PsqlLine.Statement(
                  database.getKey(),
                  "ALTER TABLE %s.%s SET LOGGED"
                      .formatted(Quoted.identifier(schema), Quoted.identifier(table.name()))));
        }
      }
    }
    return all;
  }

  /** Keeps only the names that are needed, because a client can create any number of schemas. */
  private static Map<String, String> schemasOf(List<Table> tables, Path folder) throws IOException {
    Map<String, String> names = new HashMap<>();
    if (!tables.isEmpty()) {
      CatalogFile.read(
          folder,
          SCHEMAS,
          row -> {
            String oid = CatalogFile.number(row, 0);
            if (tables.stream().anyMatch(table -> table.schema().equals(oid))) {
              names.put(oid, CatalogFile.name(row, 4));
            }
          });
    }
    return names;
  }

  private void collect(String database, ByteBuffer relation) {
    if (relation.get(persistence) == 'u' && relation.get(persistence + 1) == 'r') {
      String name = CatalogFile.name(relation, 4);
      found = found.and(database + "." + name);
      if (found.count() == found.first().size()) {
        long oid = Integer.toUnsignedLong(relation.getInt(0));
        listed
            .computeIfAbsent(database, it -> new ArrayList<>())
            .add(new Table(oid, CatalogFile.number(relation, SCHEMA), name));
      }
    }
  }
}
