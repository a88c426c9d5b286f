package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.AllDatabases;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks that an upgrade keeps few of a large catalog's rows in memory. */
@NeedsPostgres
@Area("upgrade")
class LargeCatalogIT {
  @TempDir Path folder;

  @Test
  void theRemainingWorkCountsAllObjectsAndKeepsFewStatements() throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      AllDatabases.Repairs repairs =
          new AllDatabases(one.sessions())
              .repairs(
                  "select 't' || n, 'ANALYZE t' || n from generate_series(1, 100000) n where current_database() = 'app'",
                  name -> !name.equals("t1"));

      assertThat(repairs.names().toString()).startsWith("t2, ").endsWith(" and 99989 more");
      assertThat(repairs.statements()).hasSize(100);
    }
  }

  @Test
  void aRehearsalListsOnlyTheCatalogsThatWereRewritten() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      session.run("vacuum full pg_am");

      assertThat(new AllDatabases(one.sessions()).ask(CatalogCopy.CATALOGS))
          .contains(session.text("select pg_relation_filepath('pg_am')"))
          .hasSizeLessThan(10);
    }
  }
}
