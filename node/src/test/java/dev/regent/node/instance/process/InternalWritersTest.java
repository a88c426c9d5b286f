package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class InternalWritersTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  @Test
  void aRenewalEndsTheSuspensionOfFurtherProcesses() throws Exception {
    String title = "postgres: pg-1: app app 10.0.0.7(40312) COPY";
    try (TitledProcess one = TitledProcess.start(title);
        TitledProcess two = TitledProcess.start(title)) {
      BlockingQueue<Thread> visits = new LinkedBlockingQueue<>();
      CompletableFuture<Void> renewed = new CompletableFuture<>();
      InternalWriters inside =
          new InternalWriters(
              () -> Stream.of(one.handle(), two.handle()),
              child -> false,
              pid -> {
                visits.add(Thread.currentThread());
                renewed.join();
                return false;
              });

      inside.suspend(Duration.ZERO);
      Thread worker = visits.take();
      inside.resume();
      renewed.complete(null);

      assertThat(worker.join(Duration.ofMinutes(1))).isTrue();
      assertThat(visits).as("the visits after the first").isEmpty();
    }
  }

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
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> Processes.isStopped(session.pid()));

      inside.resume();
      new Await(POLL_INTERVAL).until(TIMEOUT, () -> !Processes.isStopped(session.pid()));
    } finally {
      session.destroyForcibly();
    }
  }
}
