package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A timeout of 1 ms stands for the minutes in which a large clone needs no data from psql. */
@NeedsPostgres
@Area("large-database")
class IdleTimeoutIT {
  @TempDir Path folder;

  @Test
  void theSourcesIdleTimeoutDoesNotEndAClone() throws Exception {
    try (TestMember one = TestMember.member("one", folder, Map.of()).asFirstPrimary();
        TestMember two = TestMember.member("two", folder, Map.of())) {
      try (Session session = one.superuser()) {
        session.run("alter role rewind set idle_session_timeout = '1ms'");
      }
      two.postgres = two.with(OddBinaries.holding("initdb", "never", folder.resolve("hold"), two));
      Files.delete(folder.resolve("two/odd/pg_basebackup"));
      two.cloneFrom(one);
      assertThat(two.settings.dataDirectory().resolve("base")).exists();
    }
  }
}
