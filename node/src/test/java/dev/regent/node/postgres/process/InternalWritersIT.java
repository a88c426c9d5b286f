package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.postgresql.PGConnection;

/** Which processes of a real server are suspended while clients are blocked (S10). */
@NeedsPostgres
class InternalWritersIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @Test
  void suspensionDependsOnNeitherClusterNameNorRoleNames(@TempDir Path folder) throws Exception {
    Map<String, String> settings = Map.of("cluster_name", "shop: prod (1)");
    try (TestMember one = TestMember.member("one", folder, settings).asFirstPrimary();
        Session admin = one.superuser()) {
      admin.run("create role logger login password 'secret'");
      try (Connection client = one.session("app", "logger", "secret")) {
        long backend = client.unwrap(PGConnection.class).getBackendPID();
        ProcessHandle postmaster = ProcessHandle.of(backend).orElseThrow().parent().orElseThrow();

        one.postgres.admitInside(false);
        assertThat(Polling.until(TIMEOUT, POLL_INTERVAL, () -> Processes.isStopped(backend)))
            .isTrue();
        assertThat(suspended(postmaster)).containsExactly(backend);

        one.postgres.admitInside(true);
        assertThat(Polling.until(TIMEOUT, POLL_INTERVAL, () -> suspended(postmaster).isEmpty()))
            .isTrue();
      }
    }
  }

  private static List<Long> suspended(ProcessHandle postmaster) {
    return postmaster.children().map(ProcessHandle::pid).filter(Processes::isStopped).toList();
  }
}
