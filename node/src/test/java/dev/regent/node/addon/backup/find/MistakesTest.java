package dev.regent.node.addon.backup.find;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.MemberJvm;
import dev.regent.node.addon.backup.catalog.ArchivedSystem;
import dev.regent.node.addon.backup.catalog.TimelineHistory;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.protocol.text.BoundedLines;
import dev.regent.protocol.values.Lsn;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Searches the output of pg_waldump for workloads that would take long to run. */
class MistakesTest {
  private static final int APP = 16_384;
  private static final int SALE = 16_400;
  private static final int SCHEMA = 16_399;
  private static final String COMMIT = "COMMIT 2031-01-01 14:04:05.120031 UTC";

  @Test
  void aMillionTablesAndSubtransactionsFitIntoTheHeapOfACommandAndHideNothing() throws Exception {
    MemberJvm ended =
        MemberJvm.run(
            Flood.class,
            List.of("-Xms64m", "-Xmx64m", "-XX:MaxNewSize=21m", "-XX:-CrashOnOutOfMemoryError"),
            "");

    assertThat(ended.output().lines())
        .containsSubsequence(
            "app: deleted 3 rows of sale",
            "app: deleted 999,999 rows of sale",
            "app: dropped sale, OID 100000, OID 100001, OID 100002, OID 100003, OID 100004, OID 100005, OID 100006, OID 100007, OID 100008 and 49991 more")
        .anyMatch(it -> it.startsWith("row counts may be wrong"))
        .anyMatch(it -> it.startsWith("transaction 700 has too many tables or subtransactions"));
  }

  /** Prints what a search for one table finds among the worst that a client can write. */
  public static final class Flood {
    public static void main(String[] arguments) throws IOException {
      Search search =
          new Search(
              "shop.sale",
              rows -> {
                rows.accept(new CatalogRow(CatalogRow.SCHEMAS, SCHEMA, 0, 0, '-', "shop"));
                rows.accept(table(SALE, "sale"));
                IntStream.range(100_000, 1_100_000)
                    .forEach(oid -> rows.accept(table(oid, "x".repeat(55) + oid)));
              });
      for (int row = 0; row < 3; row++) {
        search.delete(600);
      }
      for (int id = 1000; id < 1_001_000; id++) {
        if ((id - 999) % 64 == 0) {
          search.read(
              "Transaction",
              id,
              "ASSIGNMENT xtop 700: subxacts:" + items(id - 63, 64, String::valueOf));
        }
        search.delete(id);
      }
      search.read("Transaction", 600, COMMIT);
      // The last subtransaction is neither merged, nor in the part of the commit that is read.
      search.read(
          "Transaction",
          700,
          COMMIT + "; subxacts:" + items(1000, 300_000, String::valueOf) + " 1".repeat(99_999));
      search.read(
          "Transaction",
          800,
          COMMIT
              + "; rels: base/16384/16400"
              + items(100_000, 50_000, it -> "base/16384/" + it)
              + "; dropped stats: 2/16384/16400"
              + items(100_000, 50_000, it -> "2/16384/" + it));
      Findings.Result result = search.findings.result();
      result
          .events()
          .forEach(it -> System.out.println(it.database().orElseThrow() + ": " + it.describe()));
      result.warnings().forEach(System.out::println);
    }

    private static String items(int first, int count, IntFunction<String> item) {
      StringBuilder text = new StringBuilder();
      IntStream.range(first, first + count).forEach(it -> text.append(' ').append(item.apply(it)));
      return text.toString();
    }
  }

  @Test
  void aNameThatCouldNotBeDecodedStillMatches() throws Exception {
    assertThat(matches("verk\uFFFDufe", "verk\u00e4ufe")).as("a LATIN1 database").isTrue();
    assertThat(matches("verk\u00e4ufe", "shop.verk\uFFFD\uFFFDufe")).as("the C locale").isTrue();
    assertThat(matches("verk\u00f6ufe", "verk\u00e4ufe")).isFalse();
    assertThat(matches("eink\uFFFDufe", "verk\u00e4ufe")).isFalse();
    assertThat(matches("sale", "public.sale")).isFalse();
    assertThat(matches("sale", "wholesale")).isFalse();
  }

  private static boolean matches(String name, String wanted) throws IOException {
    Search search =
        new Search(
            wanted,
            rows -> {
              rows.accept(new CatalogRow(CatalogRow.SCHEMAS, SCHEMA, 0, 0, '-', "shop"));
              rows.accept(table(SALE, name));
            });
    search.delete(600);
    search.read("Transaction", 600, COMMIT);
    return !search.findings.result().events().isEmpty();
  }

  @Test
  void aPartitionBelongsToItsParentEvenIfItsOwnRowIsReadLast() throws Exception {
    Search search =
        new Search(
            "all_sales",
            rows -> {
              rows.accept(new CatalogRow(CatalogRow.SCHEMAS, SCHEMA, 0, 0, '-', "shop"));
              rows.accept(new CatalogRow(CatalogRow.PARENTS, SALE, SALE + 1, 0, '-', ""));
              rows.accept(table(SALE + 1, "all_sales"));
              rows.accept(table(SALE, "sale"));
            });
    search.delete(600);
    search.read("Transaction", 600, COMMIT);

    assertThat(search.findings.result().events())
        .flatMap(Event::names)
        .containsExactly("shop.sale (part of shop.all_sales)");
  }

  @Test
  void theSearchIsRepeatedIfARejectedTableTurnsOutToBeAPartitionOfTheWantedOne() throws Exception {
    Search search =
        new Search(
            "all_sales",
            rows -> List.of(table(SALE, "sale"), table(SALE + 1, "all_sales")).forEach(rows));
    search.delete(600);
    search.read("Transaction", 600, COMMIT);

    search.names.add(APP, new CatalogRow(CatalogRow.PARENTS, SALE, SALE + 2, 0, '-', ""));
    assertThat(search.names.hasLateName()).as("a partition of another table").isFalse();
    search.names.add(APP, new CatalogRow(CatalogRow.PARENTS, SALE, SALE + 1, 0, '-', ""));
    assertThat(search.names.hasLateName()).isTrue();
  }

  @Test
  void aDropDatabaseThatBeganBeforeTheSearchedWalIsRestoredByItsTransaction() throws Exception {
    Search search = new Search("sale", rows -> {});
    search.read("Database", 600, "DROP dir 1663/16384");
    search.read("Transaction", 600, COMMIT);

    assertThat(search.findings.result().warnings())
        .singleElement()
        .asString()
        .contains("is too late", "--before-xid 600");
  }

  @ParameterizedTest
  @CsvSource({"app,,1", "regent_members,,0", "regent_members,regent_members,1"})
  void theTablesOfRegentsOwnDatabaseAreListedOnlyIfItIsNamed(
      String database, @Nullable String named, int events) throws Exception {
    EventFilter filter = new EventFilter(Optional.ofNullable(named), Optional.empty(), 20);
    Search search = new Search(database, filter, rows -> rows.accept(table(SALE, "sale")));
    search.delete(600);
    search.read("Transaction", 600, COMMIT);

    assertThat(search.findings.result().events()).hasSize(events);
  }

  private static CatalogRow table(int oid, String name) {
    return new CatalogRow(CatalogRow.RELATIONS, oid, SCHEMA, oid, 'r', name);
  }

  private static final class Search {
    final Findings findings;
    final Names names;
    private final Mistakes mistakes;
    private int position;

    Search(String table, Consumer<Consumer<CatalogRow>> catalog) {
      this("app", new EventFilter(Optional.empty(), Optional.of(table), 20), catalog);
    }

    Search(String databaseName, EventFilter filter, Consumer<Consumer<CatalogRow>> catalog) {
      names =
          new Names(
              (database, known, past, current) -> {
                if (database == APP) {
                  catalog.accept(past);
                } else {
                  past.accept(new CatalogRow(CatalogRow.DATABASES, APP, 0, 0, '-', databaseName));
                }
              },
              filter.table());
      findings = new Findings(names, filter);
      WalRange all =
          new WalRange(
              new ArchivedSystem("1", 17),
              TimelineHistory.parse(1, ""),
              Lsn.ZERO,
              new Lsn(Integer.MAX_VALUE),
              16 << 20);
      mistakes = new Mistakes(all, names, findings);
    }

    void delete(int transaction) throws IOException {
      read("Heap", transaction, "DELETE off: 1, blkref #0: rel 1663/16384/16400 blk 0");
    }

    void read(String manager, int transaction, String description) throws IOException {
      String text =
          "rmgr: "
              + manager
              + " len (rec/tot): 1/ 1, tx: "
              + transaction
              + ", lsn: 0/"
              + Integer.toHexString(++position)
              + ", prev 0/0, desc: "
              + description;
      if (text.length() > BoundedLines.MAX_LINE_LENGTH) {
        InputStream in = new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8));
        text = String.valueOf(new BoundedLines(in, WalDump.MAX_LINE_BYTES).next());
      }
      mistakes.visit(
          DumpLine.parse(text),
          lsn -> {
            throw new IOException("the test has no WAL files");
          });
    }
  }
}
