package dev.regent.node.addon.backup.find;

import dev.regent.node.runtime.BoundedMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The tables and databases that a search knows. OIDs and file numbers come from one counter, so a
 * relation is looked up by either. Not thread-safe.
 */
final class Names {
  /** The most OIDs and file numbers that are known at a time. Others are shown as numbers. */
  private static final int MAX_NUMBERS = 60_000;

  private static final int MAX_PINNED = 10_000;
  private static final int MAX_EARLY_PARENTS = 10_000;
  private static final int MAX_FORMER_NAMES = 8;
  private static final int MAX_DEPTH = 16;
  private static final char UNDECODED = '\uFFFD';
  private static final Pattern NOT_ASCII = Pattern.compile("\\P{ASCII}+");

  private final BoundedMap<Long, Entry> entries = new BoundedMap<>(MAX_NUMBERS);

  /** The databases and the wanted tables, which a large catalog must not displace. */
  private final Map<Long, Entry> pinned = new HashMap<>();

  /** The parents of unknown relations. Page images show the catalogs' rows in any order. */
  private final BoundedMap<Long, Integer> earlyParents = new BoundedMap<>(MAX_EARLY_PARENTS);

  private final Optional<String> wantedTable;
  private final Set<Integer> loaded = new HashSet<>();
  private final Source source;
  private boolean hasLateName;

  /** Supplies what is known about a database before the WAL is read. */
  interface Source {
    /**
     * Passes on the rows of a database's catalogs.
     *
     * @param current receives the rows that a running server has confirmed, after all others
     */
    void read(int database, Names names, Consumer<CatalogRow> past, Consumer<CatalogRow> current);
  }

  /** A relation, a schema or a database. */
  static final class Entry {
    final int oid;
    private List<String> names = List.of();
    private char kind = '-';
    private int schema;
    private int parent;

    /** Whether the name and the parent are the present ones, which older rows must not replace. */
    private boolean isCurrent;

    /** Whether its names have kept an event from being listed. */
    private boolean wasRejected;

    private Entry(int oid) {
      this.oid = oid;
    }

    /** Whether this is a user's table, partitioned table or materialized view. */
    boolean isTable() {
      return "rpm".indexOf(kind) >= 0 && !CatalogRow.isBuiltIn(oid);
    }

    boolean isMaterializedView() {
      return kind == 'm';
    }

    String name() {
      return names.getFirst();
    }
  }

  Names(Source source, Optional<String> wantedTable) {
    this.wantedTable = wantedTable;
    this.source = source;
  }

  /** Returns the relation with this OID or file number, or the schema or database with this OID. */
  Optional<Entry> get(int database, int number) {
    load(database);
    return Optional.ofNullable(find(key(database, number)));
  }

  private @Nullable Entry find(long key) {
    Entry entry = pinned.get(key);
    return entry == null ? entries.get(key) : entry;
  }

  private void load(int database) {
    if (loaded.add(database)) {
      load(NameStore.SHARED);
      source.read(database, this, row -> add(database, row), row -> add(database, row, true));
    }
  }

  /** Adds a row from the past. */
  void add(int database, CatalogRow row) {
    load(database);
    add(database, row, false);
  }

  private void add(int database, CatalogRow row, boolean isCurrent) {
    Entry known = find(key(database, row.oid()));
    if (row.catalog() == CatalogRow.PARENTS) {
      if (known == null) {
        earlyParents.putLast(key(database, row.oid()), row.owner());
      } else if (isCurrent || !known.isCurrent) {
        boolean isWanted = pinned.containsKey(key(database, row.owner()));
        hasLateName |= isWanted && known.wasRejected && known.parent != row.owner();
        known.parent = row.owner();
      }
      return;
    }
    Entry entry = known != null && known.oid == row.oid() ? known : new Entry(row.oid());
    Integer parent = earlyParents.remove(key(database, row.oid()));
    entry.parent = parent == null ? entry.parent : parent;
    boolean isPinned =
        row.catalog() == CatalogRow.DATABASES
            || wantedTable.filter(it -> mayEndWith(it, row.name())).isPresent();
    hasLateName |= isPinned && entry.wasRejected && !entry.names.contains(row.name());
    boolean replaces = isCurrent || !entry.isCurrent;
    Stream<String> name = Stream.of(row.name());
    entry.names =
        (replaces
                ? Stream.concat(name, entry.names.stream())
                : Stream.concat(entry.names.stream(), name))
            .distinct()
            .limit(MAX_FORMER_NAMES)
            .toList();
    if (replaces) {
      entry.kind = row.kind();
      entry.schema = row.owner();
      entry.parent = isCurrent ? 0 : entry.parent;
      entry.isCurrent = isCurrent;
    }
    put(key(database, row.oid()), entry, isPinned);
    if (row.file() != 0) {
      put(key(database, row.file()), entry, isPinned);
    }
  }

  private void put(long key, Entry entry, boolean isPinned) {
    if (pinned.containsKey(key) || (isPinned && pinned.size() < MAX_PINNED)) {
      pinned.put(key, entry);
    } else {
      entries.putLast(key, entry);
    }
  }

  /** Combines two numbers. The multiplication keeps their hash codes apart. */
  private static long key(int database, int number) {
    return (database * 0x9E3779B9L) << 32 | Integer.toUnsignedLong(number);
  }

  /** Returns the OID of the catalog that has this file; for a user's relation, its own OID. */
  int oidOfFile(int database, int file) {
    return CatalogRow.isBuiltIn(file) ? file : get(database, file).map(it -> it.oid).orElse(file);
  }

  /** Returns a table and its known ancestors, beginning with the table. */
  List<Entry> lineage(int database, Entry table) {
    List<Entry> lineage = new ArrayList<>(List.of(table));
    while (lineage.size() < MAX_DEPTH && lineage.getLast().parent != 0) {
      Optional<Entry> parent = get(database, lineage.getLast().parent);
      if (parent.isEmpty()) {
        break;
      }
      lineage.add(parent.get());
    }
    return lineage;
  }

  /** Whether the table has or had this name, with or without its schema, which may be unknown. */
  boolean isNamed(int database, Entry table, String wanted) {
    Optional<Entry> schema = get(database, table.schema);
    for (String name : table.names) {
      if (mayEndWith(wanted, name)
          && (mayEqual(wanted, name)
              || schema.stream()
                  .allMatch(
                      it ->
                          it.names.stream().anyMatch(own -> mayEqual(wanted, own + "." + name))))) {
        return true;
      }
    }
    table.wasRejected = true;
    return false;
  }

  /** Whether later WAL has revealed that a rejected table or database may be the wanted one. */
  boolean hasLateName() {
    return hasLateName;
  }

  private static boolean mayEndWith(String wanted, String name) {
    return comparable("." + wanted, name).endsWith(comparable("." + name, wanted));
  }

  private static boolean mayEqual(String wanted, String name) {
    return comparable(wanted, name).equals(comparable(name, wanted));
  }

  /**
   * Keeps only the ASCII characters if one of two names could not be decoded, because the database
   * or the operator's locale does not use UTF-8.
   */
  private static String comparable(String name, String other) {
    return name.indexOf(UNDECODED) < 0 && other.indexOf(UNDECODED) < 0
        ? name
        : NOT_ASCII.matcher(name).replaceAll("?");
  }

  /** Returns the table's name, with its schema unless that is {@code public}. */
  String qualified(int database, Entry table) {
    return get(database, table.schema)
            .map(Entry::name)
            .filter(schema -> !schema.equals("public"))
            .map(schema -> schema + ".")
            .orElse("")
        + table.name();
  }

  Optional<String> database(int oid) {
    return get(NameStore.SHARED, oid).map(Entry::name);
  }

  /** Whether the database has or had this name, or its name is unknown. */
  boolean mayBeDatabase(int oid, String wanted) {
    Entry entry = get(NameStore.SHARED, oid).orElse(null);
    if (entry == null || entry.names.stream().anyMatch(name -> mayEqual(wanted, name))) {
      return true;
    }
    entry.wasRejected = true;
    return false;
  }
}
