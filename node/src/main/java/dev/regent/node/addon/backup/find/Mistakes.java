package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.find.DumpLine.RelationFile;
import dev.regent.node.addon.backup.find.Event.Kind;
import dev.regent.node.addon.backup.find.Names.Entry;
import dev.regent.node.addon.backup.find.OpenTransactions.Work;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;

/** Turns the records of one range of WAL into the changes that destroyed data. */
final class Mistakes implements WalDump.Visitor {
  static final List<String> MANAGERS =
      List.of("Heap", "Heap2", "Transaction", "Storage", "Database", "XLOG");

  /**
   * How a commit lists a dropped relation: the kind of its statistics, the database and the OID.
   */
  private static final String DROPPED_RELATION = "2/";

  private final WalRange range;
  private final Names names;
  private final Findings findings;
  private final CatalogChanges catalogs;
  private final DatabaseDrops databases = new DatabaseDrops();
  private final OpenTransactions open = new OpenTransactions();

  /** Reports the commits within the range. Earlier records only supply names and counts. */
  Mistakes(WalRange range, Names names, Findings findings) {
    this.range = range;
    this.names = names;
    this.findings = findings;
    this.catalogs = new CatalogChanges(names, range.system().major());
  }

  @Override
  public void visit(DumpLine line, RawRecord.Source files) throws IOException {
    databases.read(line);
    if (line.isOf("Transaction ")) {
      if (line.isCommit()) {
        commit(line);
      } else if (line.isAbort()) {
        var unused = open.end(line);
      } else if (line.does("ASSIGNMENT ")) {
        open.assign(line);
      }
    } else if (line.isRestorePoint()) {
      TargetLookup.restorePoint(line, files)
          .filter(it -> range.contains(line.position()))
          .ifPresent(findings::addRestorePoint);
    } else if (line.isOf("Storage ")) {
      // The path of another fork has a suffix, such as _init.
      if (line.does("CREATE ") && line.argument().matches(".*/\\d+")) {
        open.of(line.transaction(), DumpLine.file(line.argument())).isCreated = true;
      }
    } else if (line.hasBlock()) {
      RelationFile file = line.file();
      if (file.database() != NameStore.SHARED && !findings.wantsDatabase(file.database())) {
        return;
      }
      catalogs.read(line, file, files);
      if (line.isOf("Heap ") && !file.isCatalog()) {
        if (line.does("DELETE")) {
          open.of(line.transaction(), file).deleted++;
        } else if (line.does("UPDATE") || line.does("HOT_UPDATE")) {
          open.of(line.transaction(), file).updated++;
        }
      }
    }
  }

  private void commit(DumpLine line) {
    Map<RelationFile, Work> work = open.end(line);
    Optional<DatabaseDrops.Drop> drop = databases.end(line.transaction());
    if (!range.contains(line.position())) {
      return;
    }
    if (!open.isExact()) {
      findings.warn("row counts may be wrong, because too many subtransactions were open");
    }
    if (line.lacksItems()) {
      findings.warn(
          "transaction %s has too many tables or subtransactions: a table that it dropped may be missing, or listed as truncated"
              .formatted(Integer.toUnsignedString(line.endedTransaction())));
    }
    drop.filter(it -> findings.wantsDatabase(it.database())).ifPresent(it -> addDrop(line, it));
    if (!work.isEmpty()) {
      countRows(line, Kind.DELETE, work, it -> it.deleted);
      countRows(line, Kind.UPDATE, work, it -> it.updated);
    }
    if (line.text().indexOf(';', line.description()) >= 0) {
      removedTables(line, work);
    }
  }

  private void addDrop(DumpLine commit, DatabaseDrops.Drop drop) {
    add(commit, Kind.DROP_DATABASE, drop.database(), List.of(), 0, drop.position());
    if (!drop.isComplete()) {
      findings.warn(
          "--lsn %s is too late to restore the dropped database, because DROP DATABASE began before the searched WAL: use --before-xid %s instead"
              .formatted(drop.position(), Integer.toUnsignedString(commit.transaction())));
    }
  }

  /** The rows of one table, or of the partitions of one table. */
  private record Count(int relation, long rows) {}

  private void countRows(
      DumpLine line, Kind kind, Map<RelationFile, Work> work, ToLongFunction<Work> rows) {
    Map<RelationFile, Count> counts = new HashMap<>();
    work.forEach(
        (file, done) -> {
          int database = file.database();
          if (rows.applyAsLong(done) == 0 || !findings.wants(database, file.number())) {
            return;
          }
          int table =
              names
                  .get(database, file.number())
                  .flatMap(it -> findings.listedAs(database, it))
                  .map(it -> it.oid)
                  .orElse(file.number());
          counts.merge(
              new RelationFile(database, table),
              new Count(file.number(), rows.applyAsLong(done)),
              (one, other) -> new Count(table, one.rows() + other.rows()));
        });
    counts.forEach(
        (table, count) -> {
          if (findings.admits(kind, count.rows())) {
            add(
                line,
                kind,
                table.database(),
                List.of(count.relation()),
                count.rows(),
                line.position());
          }
        });
  }

  /**
   * A commit lists the relations that it dropped, and the files that it deleted. A table that lost
   * its file without being dropped was truncated or rewritten. Temporary tables list no files.
   */
  private void removedTables(DumpLine line, Map<RelationFile, Work> work) {
    Set<RelationFile> dropped = new LinkedHashSet<>();
    List<RelationFile> unknownDrops = new ArrayList<>();
    line.forEachItem(
        "; dropped stats:",
        item -> {
          if (item.startsWith(DROPPED_RELATION) && !isCreated(work, DumpLine.file(item))) {
            RelationFile oid = DumpLine.file(item);
            Optional<Entry> known = names.get(oid.database(), oid.number());
            if (known.isEmpty()) {
              unknownDrops.add(oid);
            } else if (known.get().oid == oid.number()) {
              dropped.add(oid);
            }
          }
        });
    Set<RelationFile> emptied = new LinkedHashSet<>();
    boolean hasUnknownDrops = !unknownDrops.isEmpty();
    line.forEachItem(
        "; rels:",
        path -> {
          RelationFile file = DumpLine.file(path);
          if (isCreated(work, file) || file.isCatalog()) {
            return;
          }
          Optional<Entry> known = names.get(file.database(), file.number());
          if (known.isEmpty() && hasUnknownDrops) {
            dropped.addAll(unknownDrops);
            unknownDrops.clear();
          } else if (known.filter(Entry::isMaterializedView).isEmpty()) {
            emptied.add(known.map(it -> new RelationFile(file.database(), it.oid)).orElse(file));
          }
        });
    emptied.removeAll(dropped);
    list(line, Kind.DROP_TABLE, dropped);
    list(line, Kind.TRUNCATE_OR_REWRITE, emptied);
  }

  private static boolean isCreated(Map<RelationFile, Work> work, RelationFile file) {
    Work done = work.get(file);
    return done != null && done.isCreated;
  }

  /** Reports the wanted tables, except for partitions whose parent is reported too. */
  private void list(DumpLine line, Kind kind, Set<RelationFile> relations) {
    relations.removeIf(it -> !findings.wants(it.database(), it.number()));
    // Only the first tables are named, so those with a known name come first.
    List<Integer> tables =
        relations.stream()
            .filter(it -> !hasAncestorIn(relations, it))
            .sorted(
                Comparator.comparing(
                        (RelationFile it) -> names.get(it.database(), it.number()).isEmpty())
                    .thenComparing(RelationFile::number, Integer::compareUnsigned))
            .map(RelationFile::number)
            .toList();
    if (!tables.isEmpty()) {
      add(line, kind, relations.iterator().next().database(), tables, 0, line.position());
    }
  }

  private boolean hasAncestorIn(Set<RelationFile> tables, RelationFile table) {
    int database = table.database();
    return names.get(database, table.number()).stream()
        .flatMap(it -> names.lineage(database, it).stream().skip(1))
        .anyMatch(
            it -> it.oid != table.number() && tables.contains(new RelationFile(database, it.oid)));
  }

  private void add(
      DumpLine commit, Kind kind, int database, List<Integer> tables, long rows, Lsn position) {
    List<Integer> first =
        List.copyOf(tables.subList(0, Math.min(tables.size(), Findings.MAX_NAMES)));
    findings.add(
        new Change(
            kind,
            commit.time(),
            commit.endedTransaction(),
            database,
            first,
            tables.size() - first.size(),
            rows,
            position));
  }
}
