package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.FileCommand;
import dev.regent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CommandsTest {
  private static final Duration TIMEOUT = Duration.ofMinutes(1);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

  @TempDir Path folder;

  @Test
  void cancellingAShellCommandKillsItsChildren() throws Exception {
    Commands commands = new Commands(folder);
    Path child = folder.resolve("child");
    String script = "sleep 1000 & echo $! >new && mv new child; wait";
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    Thread.ofVirtual()
        .start(
            () -> {
              try {
                new FileCommand(commands, folder, script).run(TIMEOUT, child, "");
              } catch (Exception e) {
                ended.complete(true);
              }
            });
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> Files.exists(child));
    long pid = Long.parseLong(Files.readString(child).strip());
    assertThat(runs(pid)).isTrue();

    commands.cancel();
    assertThat(ended).succeedsWithin(TIMEOUT);
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> !runs(pid));
  }

  @Test
  void aBackgroundChildDoesNotDelayTheResultOfACommand() {
    List<String> command = List.of("/bin/sh", "-c", "sleep 1000 & echo $!");
    Commands commands = new Commands(folder);
    String child = Calls.call("it", TIMEOUT, () -> commands.run(TIMEOUT, command)).join();
    ProcessHandle left = ProcessHandle.of(Long.parseLong(child)).orElseThrow();
    assertThat(left.destroyForcibly()).as("it still had the output open").isTrue();
  }

  /** If no process reaps it, it remains as a zombie. */
  private static boolean runs(long pid) {
    return ProcessHandle.of(pid).flatMap(Processes::title).isPresent();
  }
}
