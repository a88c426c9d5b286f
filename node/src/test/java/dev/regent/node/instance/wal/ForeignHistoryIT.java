package dev.regent.node.instance.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Position;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A diverged standby that has the history file of a timeline that it cannot follow (S16). */
@NeedsPostgres
@Area("postgres")
class ForeignHistoryIT {
  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int PRIMARYS_TIMELINE = 4;

  @TempDir Path folder;

  @Test
  void s16AForeignHistoryFileKeepsNoCopyFromStartingOrBeingPromoted() throws Exception {
    try (TestMember primary = TestMember.primary("one", folder);
        TestMember kept = TestMember.member("two", folder).asStandbyOf(primary)) {
      kept.ask("detach", kept.postgres.replication().detach());
      primary.ask("kill", primary.postgres.server().kill());
      primary.ask("start", primary.postgres.server().start());
      primary.ask("promote", primary.postgres.server().promote(new Epoch(3), PRIMARYS_TIMELINE));

      // The primary's timeline 4 branches off from timeline 2, like timeline 3 of this copy.
      PromotionRecord own = kept.ask("promote", kept.postgres.server().promote(new Epoch(2), 3));
      kept.app("create table only_here as select 'the last copy' as text");
      restart(kept, kept.postgres.server().stop());
      Position end = kept.ask("detach", kept.postgres.replication().detach());

      Path foreign = history(kept, PRIMARYS_TIMELINE);
      kept.ask("follow", kept.postgres.replication().follow(primary.upstream()));
      new Await(POLL_INTERVAL).until(LIMIT, () -> Files.exists(foreign));
      assertThat(kept.ask("detach", kept.postgres.replication().detach())).isEqualTo(end);
      assertThat(restart(kept, kept.postgres.server().kill())).isEqualTo(end);

      // This timeline branches off from the copy's own timeline, but before the copy's rows.
      String branch = "3\t%s\tno recovery target specified\n".formatted(own.switchLsn());
      Files.writeString(foreign, Files.readString(history(kept, 3)) + branch);
      assertThat(restart(kept, kept.postgres.server().stop())).isEqualTo(end);

      Files.copy(history(primary, PRIMARYS_TIMELINE), foreign);
      assertThat(
              kept.ask("fetch", kept.postgres.replication().fetchWal(List.of(primary.upstream())))
                  .end())
          .isEqualTo(end);
      PromotionRecord forced = kept.ask("promote", kept.postgres.server().promote(new Epoch(9), 9));
      assertThat(forced.switchLsn()).isEqualTo(end.lsn());
      assertThat(new Timelines(kept.settings.dataDirectory()).startLsns(forced.timeline()))
          .containsOnlyKeys(2, 3, 9);
      assertThat(restart(kept, kept.postgres.server().kill()).timeline()).isEqualTo(9);
    }
  }

  /** PostgreSQL never returns from a newer recovery target to an older one. */
  @Test
  void noWalIsFetchedFromATimelineThatALocalHistoryFileSupersedes() throws Exception {
    try (TestMember source = TestMember.primary("one", folder);
        TestMember standby = TestMember.member("two", folder).asStandbyOf(source)) {
      Position end = standby.ask("detach", standby.postgres.replication().detach());
      source.ask("kill", source.postgres.server().kill());
      source.ask("start", source.postgres.server().start());
      source.ask("promote", source.postgres.server().promote(new Epoch(2), 3));
      // Timeline 5 branches off at the same position as timeline 3, and no member has its WAL.
      Files.copy(history(source, 3), history(standby, 5));

      Position fetched =
          standby
              .ask("fetch", standby.postgres.replication().fetchWal(List.of(source.upstream())))
              .end();

      assertThat(fetched.timeline()).isEqualTo(end.timeline());
      assertThat(history(standby, 5)).isNotEmptyFile();
    }
  }

  /** Starts the server after it has stopped, and checks that its rows can be read. */
  private static Position restart(TestMember member, CompletionStage<?> stopping) throws Exception {
    member.ask("stop", stopping);
    Position end = member.ask("start", member.postgres.server().start());
    new Await(POLL_INTERVAL).until(LIMIT, () -> hasRow(member));
    return end;
  }

  private static boolean hasRow(TestMember member) {
    try (Connection app = member.app();
        Statement query = app.createStatement()) {
      return Session.Reader.text(query.executeQuery("table only_here")).equals("the last copy");
    } catch (SQLException e) {
      return false; // The server accepts connections a moment after it has replayed its WAL.
    }
  }

  private static Path history(TestMember member, int timeline) {
    return member.settings.dataDirectory().resolve("pg_wal").resolve(Timelines.nameOf(timeline));
  }
}
