package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ProgramTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  /** A worker that ignores SIGTERM, and keeps writing after its parent has exited. */
  private static final String WORKER =
      "sh -c 'trap \"\" TERM; echo $$ >new; mv new worker; while :; do echo >>written; sleep 0.01; done'";

  private static final String AWAIT_WORKER = "until [ -e worker ]; do sleep 0.01; done; ";

  /** The subshell exits at once, so the worker is not among the descendants of the program. */
  private static final String START_ORPHAN = "(" + WORKER + " &); " + AWAIT_WORKER;

  @TempDir Path folder;

  @AfterEach
  void killWorker() throws Exception {
    if (Files.exists(folder.resolve("worker")) && isWorkerAlive()) {
      ProcessHandle.of(worker()).ifPresent(ProcessHandle::destroyForcibly);
      Deadline.after(TIMEOUT).await(POLL_INTERVAL, () -> !isWorkerAlive());
    }
  }

  @Test
  void closingAProgramKillsTheWorkerThatOutlivesIt() throws Exception {
    try (RunningProgram program =
        shell("trap 'exit 0' TERM; " + WORKER + " & wait")
            .tiedToThisProcess("TERM", TIMEOUT)
            .start()) {
      awaitWorker();
      assertThat(program.isRunning()).isTrue();
    }

    assertThat(isWorkerAlive()).isFalse();
  }

  @Test
  void anInterruptedThreadStillWaitsForTheWorkers() throws Exception {
    RunningProgram program = shell(START_ORPHAN + "sleep 1000").start();
    awaitWorker();

    Thread.currentThread().interrupt();
    program.close();

    assertThat(Thread.interrupted()).isTrue();
    assertThat(isWorkerAlive()).isFalse();
  }

  @Test
  void aFailedProgramLeavesNoWorker() throws Exception {
    assertThat(shell(START_ORPHAN + "exit 3").run(TIMEOUT)).hasValue(3);
    assertThat(isWorkerAlive()).isFalse();
  }

  @Test
  void aSuccessfulProgramKeepsItsBackgroundJob() throws Exception {
    assertThat(shell(START_ORPHAN).run(TIMEOUT)).hasValue(0);
    assertThat(isWorkerAlive()).isTrue();
  }

  @Test
  void aDaemonSurvivesTheFailureOfItsProgram() throws Exception {
    assertThat(shell("(setsid " + WORKER + " &); " + AWAIT_WORKER + "exit 3").run(TIMEOUT))
        .hasValue(3);
    assertThat(isWorkerAlive()).isTrue();
  }

  @Test
  void aProgramThatDoesNotReadALongInputTimesOut() throws Exception {
    assertThat(shell("sleep 1000").input(new byte[1 << 20]).run(Duration.ofMillis(50))).isEmpty();
  }

  @Test
  void aProgramThatIgnoresItsStopSignalIsKilled() throws Exception {
    RunningProgram program =
        shell("exec " + WORKER).terminatedWithin(Duration.ofMillis(50)).start();
    awaitWorker();

    program.close();

    assertThat(isWorkerAlive()).isFalse();
  }

  @Test
  void aProgramGetsItsInputAndEnvironment() throws Exception {
    List<String> lines = new CopyOnWriteArrayList<>();
    shell("cat; echo $WORD >&2")
        .with(Map.of("WORD", "two"))
        .input("one\n".getBytes(StandardCharsets.UTF_8))
        .output(new Lines(lines::add))
        .errorsToOutput()
        .run(TIMEOUT);

    assertThat(lines).containsExactly("one", "two");
  }

  private Program shell(String script) {
    return Program.of("/bin/sh", "-c", script).in(folder).withWorkers();
  }

  private void awaitWorker() throws InterruptedException {
    assertThat(
            Deadline.after(TIMEOUT)
                .await(POLL_INTERVAL, () -> Files.exists(folder.resolve("written"))))
        .isTrue();
  }

  private long worker() throws IOException {
    return Long.parseLong(Files.readString(folder.resolve("worker")).strip());
  }

  private boolean isWorkerAlive() throws IOException {
    return ProcessStat.of(worker()).isAlive();
  }
}
