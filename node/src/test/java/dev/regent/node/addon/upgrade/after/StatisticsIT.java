package dev.regent.node.addon.upgrade.after;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The first, rough pass of collecting statistics after a major upgrade. */
@NeedsPostgres
@Area("upgrade")
class StatisticsIT {
  @TempDir Path folder;

  @Test
  void roughStatisticsDoNotReplaceThoseOfAPartition() throws Exception {
    try (TestMember one =
            TestMember.member("one", folder, Map.of("autovacuum", "off")).asFirstPrimary();
        Session session = one.superuser()) {
      session.run(
          """
          create table public.parent (n int) partition by range (n);
          create table public.analyzed partition of public.parent for values from (0) to (200);
          create table public.fresh partition of public.parent default;
          insert into public.parent select generate_series(1, 400);
          analyze public.analyzed""");

      new Statistics(one.sessions(), one.postgres.context().versions().commands())
          .collectRough("postgres");

      List<List<String>> bounds =
          session.ask(
              "select tablename, array_length(histogram_bounds, 1) from pg_stats"
                  + " where schemaname = 'public' order by 1",
              Session.Reader::texts);
      assertThat(bounds).containsExactly(List.of("analyzed", "101"), List.of("fresh", "2"));
    }
  }
}
