package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.database.programs.Processes;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdleSchedulingTest {
  private static final int POLICY_AFTER_NAME = 38;

  @ParameterizedTest
  @CsvSource({
    "postgres: pg-1: app app 10.0.0.7(40112) SELECT, 5",
    "postgres: app app [local] idle, 5",
    "/usr/lib/postgresql/17/bin/postgres -D data, 5",
    "postgres: pg-1: regent postgres [local] SELECT, 0",
    "postgres: pg-1: walsender replicator 10.0.0.2(512) streaming, 0",
    "postgres: pg-1: checkpointer, 0",
    "postgres: pg-1: startup recovering 000000020000000000000006, 0"
  })
  void onlyTheBackendsOfClientsGetTheIdlePolicy(String title, String policy)
      throws IOException, InterruptedException {
    Process process = new ProcessBuilder("bash", "-c", "exec -a \"$0\" sh", title).start();
    try {
      assertThat(
              Deadline.after(Duration.ofMinutes(1))
                  .await(
                      Duration.ofMillis(10),
                      () -> Processes.title(process.toHandle()).filter(title::equals).isPresent()))
          .isTrue();
      String pid = Long.toString(process.pid());

      IdleScheduling idle = new IdleScheduling(BackendPriority::isClient);

      for (int i = 1; i < IdleScheduling.JUDGED_AT; i++) {
        idle.update(List.of(pid), true);
      }
      assertThat(policyOf(pid)).as("while it may be logging in").isEqualTo("0");
      idle.update(List.of(pid), false);
      assertThat(policyOf(pid)).as("without pressure").isEqualTo("0");
      idle.update(List.of(pid), true);
      assertThat(policyOf(pid)).isEqualTo(policy);
    } finally {
      process.destroyForcibly();
    }
  }

  private static String policyOf(String pid) throws IOException {
    String stat = Files.readString(Path.of("/proc", pid, "stat"));
    return stat.substring(stat.lastIndexOf(") ") + 2).split(" ", -1)[POLICY_AFTER_NAME];
  }
}
