package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.upgrade.report.RollbackReport;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.ClusterStateBuilder;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.DatabaseSystem;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Upgrade;
import dev.regent.protocol.values.Voters;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whether a member could take over after {@code regent upgrade --back}. */
@NeedsPostgres
@Area("upgrade")
class FormerCopyIT {
  @TempDir Path folder;

  @Test
  void aRollbackNeedsTheRecordedCopyAndItsBinaries() throws Exception {
    try (TestMember one = TestMember.ofVersion(17, "one", folder)) {
      DataDirectory.Present old = one.ask("initialize", one.postgres.directory().initialize());
      String system = old.systemId();
      Copy copy = old.copy().orElseThrow();
      Path data = one.settings.dataDirectory();
      Path former = data.resolveSibling("data.former");
      FormerCopy files = new FormerCopy(one.settings);
      assertThat(files.obstacle(system, copy)).as("not cloned yet").isEmpty();

      Files.move(data, former);
      assertThat(
              RollbackReport.of(one.me, Optional.of(upgradedFrom(system, copy)), files).obstacle())
          .isEmpty();
      assertThat(RollbackReport.of(one.me, Optional.empty(), files).obstacle()).isPresent();
      assertThat(files.obstacle("1", copy).orElseThrow()).contains("does not contain");
      assertThat(files.obstacle(system, CopyFile.fresh(one.me)).orElseThrow())
          .contains("may lack commits");

      Files.writeString(former.resolve("PG_VERSION"), "12\n");
      assertThat(files.obstacle(system, copy).orElseThrow()).contains("12 is no longer installed");

      new CopyFile(one.me, former).follows(copy, true, "an earlier boot");
      assertThat(files.obstacle(system, copy).orElseThrow()).contains("may lack commits");

      Files.move(former, folder.resolve("lost"));
      assertThat(files.obstacle(system, copy).orElseThrow()).contains("does not contain");
    }
  }

  static ClusterState upgradedFrom(String system, Copy copy) {
    DatabaseSystem former =
        new DatabaseSystem(system, Optional.empty(), InSyncSet.of(List.of(copy), 1), List.of());
    MemberId primary = new MemberId("two");
    return ClusterStateBuilder.from(ClusterState.founding(primary, Voters.of(List.of(primary))))
        .upgrade(
            Optional.of(
                new Upgrade(Optional.empty(), Optional.empty(), Optional.of(former), List.of())))
        .build();
  }
}
