package dev.regent.node.postgres.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.database.programs.Processes;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InternalWritersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** A process that waits for disk I/O is not seen as stopped, although its SIGSTOP is pending. */
  @Test
  void resumesAProcessThatWasNeverSeenAsStopped() throws Exception {
    Process session =
        new ProcessBuilder(
                "bash", "-c", "exec -a 'postgres: pg-1: app app 10.0.0.7(40312) COPY' cat")
            .start();
    try {
      InternalWriters inside =
          new InternalWriters(() -> Stream.of(session.toHandle()), child -> false, pid -> false);

      inside.suspend(Duration.ZERO);
      assertThat(Polling.until(TIMEOUT, POLL_INTERVAL, () -> Processes.isStopped(session.pid())))
          .isTrue();

      inside.resume();
      assertThat(Polling.until(TIMEOUT, POLL_INTERVAL, () -> !Processes.isStopped(session.pid())))
          .isTrue();
    } finally {
      session.destroyForcibly();
    }
  }
}
