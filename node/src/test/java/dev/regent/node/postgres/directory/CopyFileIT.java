package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** S4: tests with real servers after which reboots a copy keeps its id. */
@NeedsPostgres
@Area("postgres")
class CopyFileIT {
  private static final String ANY = "-";

  @TempDir Path folder;

  @Test
  void withRemoteWriteACopyIsBoundToTheBootIdFromStreamingUntilPromotion() throws Exception {
    try (TestMember one = TestMember.remoteWriting("one", folder).asFirstPrimary();
        TestMember two = TestMember.remoteWriting("two", folder).asStandbyOf(one)) {
      Copy copy = two.copy();
      assertThat(boot(one)).isEqualTo(ANY);
      assertThat(boot(two)).isEqualTo(CopyFile.boot());

      one.ask("stop", one.postgres.server().stop());
      two.ask("detach", two.postgres.replication().detach());
      assertThat(boot(two)).isEqualTo(CopyFile.boot());
      two.promote(new Epoch(2));
      assertThat(boot(two)).isEqualTo(ANY);

      one.ask("start", one.postgres.server().start());
      assertThat(boot(one)).isEqualTo(ANY);
      one.ask("follow", one.postgres.replication().follow(two.upstream()));
      assertThat(boot(one)).isEqualTo(CopyFile.boot());

      two.ask("kill", two.postgres.server().kill());
      two.ask("start", two.postgres.server().start());
      assertThat(boot(two)).isEqualTo(ANY);
      assertThat(two.copy()).isEqualTo(copy);
    }
  }

  /**
   * The standby records {@code remote_write} before the primary relies on it, and checks the level
   * when it connects.
   */
  @Test
  void aStandbyRecordsTheBootIdBeforeCommitsRelyOnItsMemory() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder).asStandbyOf(one)) {
      assertThat(boot(two)).isEqualTo(ANY);
      one.ask("configure", one.postgres.settings().configure(remoteWrite(one)));
      assertThat(level(one)).isEqualTo("on");

      two.ask("note", two.postgres.replication().confirmFromMemory());
      assertThat(boot(two)).isEqualTo(CopyFile.boot());
      one.ask("note", one.postgres.replication().confirmFromMemory());
      assertThat(boot(one)).as("of a primary").isEqualTo(ANY);
      one.ask("rely", one.postgres.settings().relyOnMemory());
      assertThat(level(one)).isEqualTo("remote_write");

      follows(two, one);
      assertThat(boot(two)).isEqualTo(CopyFile.boot());
      one.ask("configure", one.postgres.settings().configure(one.settings));
      assertThat(level(one)).isEqualTo("on");
      follows(two, one);
      assertThat(boot(two)).as("statements may go on as they began").isEqualTo(CopyFile.boot());

      // This is a forced promotion, because the standby has not detached.
      two.promote(new Epoch(2));
      two.ask("stop", two.postgres.server().stop());
      two.postgres = two.reborn();
      two.ask("note", two.postgres.replication().confirmFromMemory());
      assertThat(boot(two)).as("of a primary").isEqualTo(ANY);
    }
  }

  private static PostgresSettings remoteWrite(TestMember member) {
    return PostgresSettingsBuilder.from(member.settings).synchronousCommit("remote_write").build();
  }

  private static String level(TestMember member) throws SQLException {
    try (Connection client = member.app();
        Statement statement = client.createStatement();
        ResultSet rows = statement.executeQuery("show synchronous_commit")) {
      rows.next();
      assertThat(member.postgres.replication().synchronousCommit()).isEqualTo(rows.getString(1));
      return rows.getString(1);
    }
  }

  /** Follows the primary with a new node, which knows nothing of the previous one. */
  private static void follows(TestMember standby, TestMember primary) throws Exception {
    standby.ask("stop", standby.postgres.server().stop());
    standby.postgres = standby.reborn();
    standby.ask("start", standby.postgres.server().start());
    standby.ask("follow", standby.postgres.replication().follow(primary.upstream()));
    primary.awaitStreaming(standby);
  }

  private static String boot(TestMember member) throws IOException {
    return Files.readAllLines(member.settings.dataDirectory().resolve("regent.copy")).get(1);
  }
}
