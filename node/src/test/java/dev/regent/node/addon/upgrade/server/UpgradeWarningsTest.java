package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeWarningsTest {
  @Test
  void aPlainDatabaseNeedsNothing() {
    assertThat(problems(18, 19, server(0, false))).isEmpty();
  }

  @Test
  void whatReadsChangesTheArchiveAndSearchAreNamed() {
    assertThat(problems(16, 18, server(1, true)))
        .containsExactly(
            "pg_upgrade does not migrate the logical replication slots of PostgreSQL 16",
            "backups and archived WAL from before the upgrade can restore only PostgreSQL 16",
            "from PostgreSQL 18 on, full text search and pg_trgm use each database's collation"
                + " provider instead of libc");
    assertThat(problems(18, 19, server(1, false)))
        .containsExactly(
            "the upgrade fails unless all logical replication slots have consumed every change");
  }

  private static List<String> problems(int from, int to, RunningServer server) {
    return UpgradeWarnings.notes(from, to, server).stream().map(Finding::problem).toList();
  }

  private static RunningServer server(int logicalSlots, boolean archives) {
    return new RunningServer(false, "", "postgres", false, logicalSlots, 4, archives, 0, "");
  }
}
