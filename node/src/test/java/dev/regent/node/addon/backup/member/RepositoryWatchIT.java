package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.DatabaseSystem;
import dev.regent.node.addon.backup.repository.TakeoverMark;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.MemberStatusBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves a real stanza between two database systems. */
@NeedsPostgres
class RepositoryWatchIT {
  @TempDir Path folder;

  @Test
  void theStanzaFollowsOnlyARestoreAndARollbackAndTheTimeBetweenThemIsAGap() throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary();
        BackedUp two = new BackedUp("two", folder)) {
      one.backUp();
      one.member.ask("stop", one.member.postgres.stop());
      two.member.asFirstPrimary();
      TakeoverMark mark = new TakeoverMark(two.member.settings.dataDirectory());

      mark.write("1");
      assertThat(problems(two, List.of())).containsExactly(ProblemCode.BACKUP_REPOSITORY_FOREIGN);
      assertThat(one.repository.stanza().systems()).hasSize(1);

      mark.write(systemId(one));
      assertThat(problems(two, List.of())).isEmpty();
      Instant onOtherSystem = Instant.now();
      two.member.ask("kill", two.member.postgres.kill()); // It has archived no WAL segment.
      one.member.ask("start", one.member.postgres.start());
      one.member.ask("promote", one.member.postgres.promote(new Epoch(2)));
      assertThat(problems(one, List.of())).containsExactly(ProblemCode.BACKUP_REPOSITORY_FOREIGN);

      // After regent upgrade --back or regent restore --undo, the cluster has had both systems.
      assertThat(problems(one, List.of(systemId(two)))).isEmpty();
      assertThat(one.repository.stanza().systems().values())
          .extracting(DatabaseSystem::id)
          .containsExactly(systemId(one), systemId(two), systemId(one));

      one.archiveNow();
      assertThatThrownBy(() -> one.repository.catalog().plan(onOtherSystem))
          .hasMessageContaining("gap");
    }
  }

  /** Reads the repository as the primary of a cluster that has also had the given systems. */
  private static List<ProblemCode> problems(BackedUp on, List<String> earlierSystems)
      throws Exception {
    ClusterState state = Statuses.CLUSTER_STATE;
    for (String system : earlierSystems) {
      state = state.withCurrentSystem(system);
    }
    MemberStatus status =
        MemberStatusBuilder.from(Statuses.primary(true))
            .clusterState(Optional.of(state.withCurrentSystem(systemId(on))))
            .build();
    Problems problems = new Problems();
    assertThat(new RepositoryWatch(problems).read(on.repository, status, false)).isPresent();
    return problems.all().stream().map(Finding::code).toList();
  }

  private static String systemId(BackedUp on) throws Exception {
    return ControlFile.of(on.member.settings.dataDirectory()).systemId();
  }
}
