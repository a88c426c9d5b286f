package dev.regent.node.addon.backup.find;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.find.DumpLine.RelationFile;
import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class OpenTransactionsTest {
  private static final RelationFile SALE = new RelationFile(5, 16_384);
  private static final String TIME = "2031-01-01 14:04:05.120031 UTC";

  private final OpenTransactions open = new OpenTransactions();

  @Test
  void aPreparedCommitHasTheRowsOfItsSubtransactionsButNotOfAnAbortedOne() {
    open.of(-2, SALE).deleted = 1;
    open.of(3, SALE).deleted = 10;
    open.of(4, SALE).deleted = 100;
    DumpLine commit =
        end("COMMIT_PREPARED 4294967294: " + TIME + "; subxacts: 3; inval msgs: catcache 4");

    assertThat(open.end(commit).values()).map(it -> it.deleted).containsExactly(11L);
    assertThat(commit.time()).isEqualTo(Instant.parse("2031-01-01T14:04:05.120031Z"));
    assertThat(commit.position()).isEqualTo(Lsn.parse("3/5A01C2F0"));
  }

  @Test
  void transactionsThatNeverEndDoNotDisplaceAnActiveOne() {
    for (int id = 10; id < 200_000; id++) {
      open.of(id, SALE).deleted++;
      open.of(3, SALE).deleted++;
    }

    assertThat(open.isExact()).isFalse();
    assertThat(open.end(end("COMMIT_PREPARED 10: " + TIME))).isEmpty();
    assertThat(open.end(end("COMMIT_PREPARED 3: " + TIME)).values())
        .map(it -> it.deleted)
        .containsExactly(199_990L);
  }

  @Test
  void theIncompleteItemOfATruncatedLineIsIgnored() {
    List<String> items = new ArrayList<>();
    end("COMMIT " + TIME + "; subxacts: 701 702 7 … (9 bytes more)")
        .forEachItem("; subxacts:", items::add);

    assertThat(items).containsExactly("701", "702");
  }

  private static DumpLine end(String description) {
    return DumpLine.parse(
        "rmgr: Transaction len (rec/tot):     46/    46, tx:          0, lsn: 3/5A01C2F0, prev"
            + " 3/5A01C2B8, desc: "
            + description);
  }
}
