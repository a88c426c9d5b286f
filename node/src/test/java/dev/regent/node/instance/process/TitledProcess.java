package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.runtime.Deadline;
import java.io.IOException;
import java.time.Duration;

/** A sleeping child of this JVM that has the title of a PostgreSQL process. */
record TitledProcess(ProcessHandle handle) implements AutoCloseable {
  static TitledProcess start(String title) throws IOException, InterruptedException {
    ProcessHandle handle =
        new ProcessBuilder("bash", "-c", "exec -a \"$0\" sh", title).start().toHandle();
    Deadline.Condition<IOException> isReady =
        () ->
            Processes.title(handle).filter(title::equals).isPresent()
                && Processes.isSleeping(handle.pid());
    assertThat(Deadline.after(Duration.ofMinutes(1)).await(Duration.ofMillis(10), isReady))
        .isTrue();
    return new TitledProcess(handle);
  }

  @Override
  public void close() {
    handle.destroyForcibly();
  }
}
