package dev.regent.node.instance.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that {@code wal_init_zero} is off only while a standby catches up. */
@NeedsPostgres
@Area("postgres")
class ZeroFillIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Await AWAIT = new Await(Duration.ofMillis(50));
  private static final String SHOW = "show wal_init_zero";

  @TempDir Path folder;

  @Test
  void aStandbySkipsTheZerosUntilItHasCaughtUpOrIsPromoted() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      Upstream unreachable = new Upstream(one.me, "127.0.0.1", FreePorts.choose());
      two.ask("detach", two.postgres.replication().detach());
      one.app("create table t as select generate_series(1, 500000) n");

      two.ask("follow", two.postgres.replication().follow(unreachable));
      assertThat(afterPoll(two)).as("before it has received the WAL").isEqualTo("off");

      two.ask("follow", two.postgres.replication().follow(one.upstream()));
      one.awaitStreaming(two);
      AWAIT.until(TIMEOUT, () -> afterPoll(two).equals("on"));

      two.ask("follow", two.postgres.replication().follow(unreachable));
      assertThat(two.superuserText(SHOW)).isEqualTo("off");
      two.ask("detach", two.postgres.replication().detach());
      two.promote(new Epoch(2));
      assertThat(two.superuserText(SHOW)).isEqualTo("on");
    }
  }

  private static String afterPoll(TestMember member) throws Exception {
    member.ask("poll", member.postgres.replication().poll());
    return member.superuserText(SHOW);
  }
}
