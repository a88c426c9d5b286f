package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeWarningsTest {
  @Test
  void aPlainDatabaseNeedsNothing() {
    assertThat(problems(18, 19, server(false))).isEmpty();
  }

  @Test
  void theArchiveAndTextSearchAreNamed() {
    assertThat(problems(16, 18, server(true)))
        .containsExactly(
            "backups and archived WAL from before the upgrade can restore only PostgreSQL 16",
            "from PostgreSQL 18 on, full text search and pg_trgm use each database's collation"
                + " provider instead of libc");
  }

  private static List<String> problems(int from, int to, RunningServer server) {
    return UpgradeWarnings.notes(from, to, server).stream().map(Finding::problem).toList();
  }

  private static RunningServer server(boolean archives) {
    return new RunningServer(16, false, "", "postgres", false, 0, 4, archives, 0, "", 64);
  }
}
