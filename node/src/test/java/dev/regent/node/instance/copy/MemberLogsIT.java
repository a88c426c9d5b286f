package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.TestMember;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A member keeps its own log files, and receives no other member's. */
@NeedsPostgres
@Area("postgres")
class MemberLogsIT {
  @TempDir Path folder;

  private TestMember member(String name, String directory) throws Exception {
    return TestMember.member(
        name,
        folder,
        Map.of(
            "logging_collector", "on",
            "log_statement", "ddl",
            "log_directory", directory,
            "log_filename", "server.log"));
  }

  private static String logs(TestMember member) throws IOException {
    StringBuilder text = new StringBuilder();
    for (Path file : Durable.contents(member.settings.dataDirectory())) {
      if (file.toString().endsWith(".log")) {
        text.append(Files.readString(file));
      }
    }
    return text.toString();
  }

  private static void createTable(TestMember member, String name) throws Exception {
    member.app("create table %s ()".formatted(name));
    new Await(Duration.ofMillis(20))
        .until(Duration.ofMinutes(1), () -> logs(member).contains(name));
  }

  @ParameterizedTest(name = "the other member logs to {0}")
  @ValueSource(strings = {"log", "pg_log"})
  void aRewindAndACloneKeepTheMembersOwnLog(String directory) throws Exception {
    try (TestMember one = member("one", "log").asFirstPrimary();
        TestMember two = member("two", directory)) {
      createTable(one, "made_on_one");
      two.asStandbyOf(one);
      assertThat(logs(two)).doesNotContain("made_on_one");
      two.ask("detach", two.postgres.replication().detach());
      createTable(one, "lost_on_one");
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      createTable(two, "made_on_two");

      one.rewindTo(two);
      assertThat(logs(one)).contains("made_on_one", "lost_on_one").doesNotContain("made_on_two");
      one.asStandbyOf(two);
      assertThat(logs(one)).contains("made_on_one", "lost_on_one").doesNotContain("made_on_two");
    }
  }
}
