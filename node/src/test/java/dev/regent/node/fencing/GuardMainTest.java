package dev.regent.node.fencing;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.fencing.GuardLine.Command;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.SignalShell;
import dev.regent.node.runtime.Deadline;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the guard's loop over a process with PostgreSQL's name. */
class GuardMainTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(5);

  private final BlockingQueue<Optional<GuardLine>> inbox = new LinkedBlockingQueue<>();
  private final BlockingQueue<GuardLine> answers = new LinkedBlockingQueue<>();
  private final PrintStream out =
      new PrintStream(OutputStream.nullOutputStream(), false, UTF_8) {
        @Override
        public void print(String line) {
          GuardLine.parse(line.strip())
              .filter(it -> it.command() != Command.KILLED)
              .ifPresent(answers::add);
        }
      };

  @TempDir Path folder;

  @Test
  void theGuardReportsOnlyItsOwnSuspensions() throws Exception {
    Path program = Files.copy(Path.of("/bin/sleep").toRealPath(), folder.resolve("postgres"));
    Path data = Files.createDirectory(folder.resolve("data"));
    Process server = new ProcessBuilder(program.toString(), "600").directory(data.toFile()).start();
    try (SignalShell signals = SignalShell.start();
        var thread = Executors.newSingleThreadExecutor()) {
      GuardMain guard = new GuardMain(data, signals, inbox, out);
      var unused =
          thread.submit(
              () -> {
                guard.watch();
                return null;
              });
      try {
        long begun = System.nanoTime();
        Processes.signal("STOP", server.pid());
        await(() -> Processes.isStopped(server.pid()));
        assertThat(hasSuspendedSince(begun)).isFalse();
        Processes.signal("CONT", server.pid());
        await(() -> !Processes.isStopped(server.pid()));

        await(() -> ask(Command.LEASE, System.nanoTime() + 50_000_000) == Command.LEASE);
        await(() -> ask(Command.LOOK, 0) == Command.SUSPENDED || !server.isAlive());
        long suspended = System.nanoTime();
        boolean wasAlive = server.isAlive();
        ask(Command.LEASE, suspended + TIMEOUT.toNanos());

        // If this thread was late, the guard has killed the process instead of resuming it.
        assertThat(hasSuspendedSince(wasAlive ? suspended : begun)).isTrue();
        await(() -> !hasSuspendedSince(System.nanoTime()));
        assertThat(Processes.isStopped(server.pid())).isFalse();
      } finally {
        inbox.add(Optional.empty());
      }
    } finally {
      server.destroyForcibly();
    }
  }

  private static void await(Callable<Boolean> condition) throws Exception {
    assertThat(Deadline.after(TIMEOUT).await(POLL_INTERVAL, condition::call)).isTrue();
  }

  private boolean hasSuspendedSince(long nanos) throws InterruptedException {
    return ask(Command.SINCE, nanos) == Command.SUSPENDED;
  }

  private Command ask(Command command, long value) throws InterruptedException {
    inbox.add(Optional.of(new GuardLine(command, 1, value)));
    return Objects.requireNonNull(answers.poll(1, TimeUnit.MINUTES)).command();
  }
}
