package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BackgroundProcessesTest {
  private static final long SELF = ProcessHandle.current().pid();

  private final BackgroundProcesses processes = new BackgroundProcesses();

  @ParameterizedTest
  @CsvSource({
    "postgres: pg-1: walreceiver streaming 0/3000060, true",
    "postgres: site(1): walreceiver, true",
    "postgres: [local]: startup recovering 000000020000000000000006, true",
    "postgres: pg-1: walreceiver app 10.0.0.7(40112) SELECT, false",
    "postgres: pg-1: regent postgres [local] idle, false",
    "/usr/lib/postgresql/17/bin/postgres -D data, false"
  })
  void aProcessThatStartsAfterOneCallIsClassifiedByTheNextOnes(String title, boolean isListed)
      throws IOException, InterruptedException {
    var unused = processes.of(SELF);

    try (TitledProcess process = TitledProcess.start(title)) {
      assertThat(processes.of(SELF).contains(process.handle())).isEqualTo(isListed);
      assertThat(processes.of(SELF).contains(process.handle())).isEqualTo(isListed);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "500, 499, 500, true",
    "500, 500, 510, false",
    "500, 500, 500, false",
    "310, 32760, 320, true",
    "32765, 32760, 320, true",
    "500, 32760, 320, false"
  })
  void aPidThatTheKernelHasPassedSinceTheLastCallMayBeReused(
      long pid, long after, long until, boolean isAssigned) {
    assertThat(BackgroundProcesses.isAssigned(pid, after, until)).isEqualTo(isAssigned);
  }

  @Test
  void theProcessesOfAnotherServerAreNotListed() throws IOException, InterruptedException {
    try (TitledProcess process = TitledProcess.start("postgres: pg-1: walreceiver")) {
      assertThat(processes.of(process.handle().pid())).isEmpty();
    }
  }

  @Test
  void aRunnableProcessWithoutATitleMayBeABackgroundProcess() throws IOException {
    Process busy = new ProcessBuilder("sh", "-c", "while :; do :; done").start();
    try {
      assertThat(processes.of(SELF)).contains(busy.toHandle());
    } finally {
      busy.destroyForcibly();
    }
  }
}
