package dev.regent.node.addon.upgrade.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code pg_upgrade} starts its servers with {@code pg_ctl}, so they are not its descendants. */
@NeedsPostgres
@Area("upgrade")
class CancelledUpgradeIT {
  @TempDir Path folder;

  @Test
  void aCancelledUpgradeLeavesNoServerRunning() throws Exception {
    try (TestMember one = TestMember.ofVersion(17, "one", folder).asFirstPrimary()) {
      Path data = one.settings.dataDirectory();
      Path target = data.resolveSibling("data.regent").resolve("upgrade");
      one.ask("prepare", one.postgres.directory().prepareUpgrade(18));
      one.ask("stop", one.postgres.server().stop());
      CompletableFuture<?> upgrade = one.postgres.directory().upgrade(18).toCompletableFuture();
      try {
        Upgrades.await("the new version's server is detached", () -> hasDetachedServer(target));

        one.ask("cancel", one.postgres.server().kill());

        assertThat(Processes.any(target)).as("the new version's server runs").isFalse();
        assertThat(Processes.any(data)).as("the old version's server runs").isFalse();
        assertThatThrownBy(upgrade::join).hasMessageContaining("upgrading to PostgreSQL 18");
      } finally {
        Processes.kill(target);
      }
    }
  }

  private static boolean hasDetachedServer(Path directory) throws Exception {
    try {
      long server = Processes.postmaster(directory);
      return server > 0
          && ProcessHandle.current().descendants().noneMatch(process -> process.pid() == server);
    } catch (NoSuchFileException e) {
      return false;
    }
  }
}
