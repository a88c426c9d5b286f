package dev.regent.node.instance.server;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Large databases take long, so only an operation without progress is abandoned. */
class ProcessProgressTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final List<Process> processes = new ArrayList<>();

  @AfterEach
  void leavesNone() {
    processes.forEach(Process::destroyForcibly);
  }

  @Test
  void aBusyProcessNeverTimesOut() throws Exception {
    ProcessProgress progress = watched("bash -c 'while :; do :; done'");
    long end = System.nanoTime() + 2 * TIMEOUT.toNanos();
    while (System.nanoTime() - end < 0) {
      progress.require();
      TimeUnit.MILLISECONDS.sleep(50);
    }
  }

  @Test
  void aProcessWithoutProgressTimesOut() throws Exception {
    ProcessProgress progress = watched("sleep 600");
    assertThatThrownBy(
            () -> {
              while (true) {
                progress.require();
                TimeUnit.MILLISECONDS.sleep(50);
              }
            })
        .isInstanceOf(PostgresException.class)
        .hasMessageContaining("promotion has made no progress for 2 s");
  }

  /** Watches a script that looks like a PostgreSQL process. */
  private ProcessProgress watched(String program) throws IOException {
    Process process =
        new ProcessBuilder("bash", "-c", "exec -a 'postgres: startup' " + program).start();
    processes.add(process);
    ProcessWatch watch = new ProcessWatch(() -> Stream.of(process.toHandle()), "startup");
    return new ProcessProgress("promotion", watch, TIMEOUT);
  }
}
