package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.regent.node.instance.TestMember;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("large-database")
class LostSegmentIT {
  @TempDir Path folder;

  /** A copy of the first file stands for a second segment, which only a table of 1 GB has. */
  @Test
  void s16NoRewindDeletesASegmentThatThePrimaryHasLost() throws Exception {
    try (TestMember one = TestMember.member("one", folder, Map.of()).asFirstPrimary()) {
      one.app("create table t as select 1 n");
      String table = one.appText("select pg_relation_filepath('t')");
      try (TestMember two = TestMember.member("two", folder, Map.of()).asStandbyOf(one)) {
        two.ask("detach", two.postgres.replication().detach());
        one.app("create table surplus ()");
        one.ask("stop", one.postgres.server().stop());
        Path data = one.settings.dataDirectory();
        Path segment = Files.copy(data.resolve(table), data.resolve(table + ".1"));
        two.promote(new Epoch(2));

        Throwable failure = catchThrowable(() -> one.rewindTo(two));
        assertThat(segment).isNotEmptyFile();
        assertThat(failure).hasStackTraceContaining("two has lost the file " + table + ".1");

        one.asStandbyOf(two);
        assertThat(folder.resolve("one/data.kept/diverged-1/data/" + table + ".1"))
            .isNotEmptyFile();
      }
    }
  }
}
