package dev.regent.node.addon.backup.find;

import dev.regent.node.postgres.catalog.CatalogFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * What a row of {@code pg_class}, {@code pg_inherits}, {@code pg_namespace} or {@code pg_database}
 * contributes to the name of a table.
 *
 * @param catalog the OID of the catalog
 * @param owner the schema of a relation, or the parent in {@code pg_inherits}
 * @param file the file number of a relation; 0 if it has no file
 * @param kind the {@code relkind} of a relation
 */
record CatalogRow(int catalog, int oid, int owner, int file, char kind, String name) {
  static final int RELATIONS = CatalogFile.RELATIONS;
  static final int DATABASES = CatalogFile.DATABASES;
  static final int PARENTS = 2611;
  static final int SCHEMAS = 2615;

  /** The catalogs of one database. A parent must be read after its relation. */
  static final List<Integer> OF_DATABASE = List.of(RELATIONS, PARENTS, SCHEMAS);

  /** The first bytes of a row, which contain all columns that are used here. */
  static final int USED_BYTES = 120;

  /**
   * Selects the current rows of a database in the form of {@link #line}. It runs no client's code.
   */
  static final String QUERY =
      """
      select concat_ws(' ', catalog, oid, owner, file, kind,
          encode(convert_to(name::text, getdatabaseencoding()), 'hex'))
        from (select 1 as step, 1259 as catalog, oid, relnamespace as owner,
            coalesce(pg_relation_filenode(oid), 0) as file, relkind::text as kind, relname as name
            from pg_class where relpersistence <> 't'
          union all select 2, 2611, inhrelid, inhparent, 0, '-', '' from pg_inherits
          union all select 3, 2615, oid, 0, 0, '-', nspname from pg_namespace) as known
        order by step limit %d""";

  private static final int FIRST_USER_OID = 16_384;

  /** A rewrite briefly creates a table with such a name, and swaps files with it. */
  private static final Pattern TRANSIENT = Pattern.compile("pg_temp_\\d+");

  private static final Pattern LINE = Pattern.compile("(\\d{1,10} ){4}\\S (\\p{XDigit}{2}){0,192}");

  /** The first major version in which {@code pg_class} has the column {@code relallfrozen}. */
  private static final int WITH_FROZEN_PAGES = 18;

  static boolean isBuiltIn(int oid) {
    return Integer.compareUnsigned(oid, FIRST_USER_OID) < 0;
  }

  /** Reads a row that begins with its first column. Returns empty if the row is of no use. */
  static Optional<CatalogRow> of(int catalog, ByteBuffer row, int major) {
    if (catalog == PARENTS) {
      return Optional.of(new CatalogRow(catalog, row.getInt(0), row.getInt(4), 0, '-', ""));
    }
    String name = CatalogFile.name(row, 4);
    if (catalog != RELATIONS) {
      return Optional.of(new CatalogRow(catalog, row.getInt(0), 0, 0, '-', name));
    }
    int persistence = major >= WITH_FROZEN_PAGES ? 118 : 114;
    char kind = (char) row.get(persistence + 1);
    return Optional.of(
            new CatalogRow(catalog, row.getInt(0), row.getInt(68), row.getInt(88), kind, name))
        .filter(it -> row.get(persistence) != 't' && it.isUseful());
  }

  /** Parses a {@link #line}. Returns empty if the line is damaged or of no use. */
  static Optional<CatalogRow> parse(String line) {
    if (!LINE.matcher(line).matches()) {
      return Optional.empty();
    }
    String[] fields = line.split(" ", -1);
    return Optional.of(
            new CatalogRow(
                (int) Long.parseLong(fields[0]),
                (int) Long.parseLong(fields[1]),
                (int) Long.parseLong(fields[2]),
                (int) Long.parseLong(fields[3]),
                fields[4].charAt(0),
                new String(HexFormat.of().parseHex(fields[5]), StandardCharsets.UTF_8)))
        .filter(it -> it.catalog != RELATIONS || it.isUseful());
  }

  private boolean isUseful() {
    return !(isBuiltIn(oid) && isBuiltIn(file)) && !TRANSIENT.matcher(name).matches();
  }

  /** Returns the row as one line. The name is in hexadecimal, because it may contain anything. */
  String line() {
    return String.join(
        " ",
        Integer.toString(catalog),
        Integer.toUnsignedString(oid),
        Integer.toUnsignedString(owner),
        Integer.toUnsignedString(file),
        String.valueOf(kind),
        HexFormat.of().formatHex(name.getBytes(StandardCharsets.UTF_8)));
  }
}
