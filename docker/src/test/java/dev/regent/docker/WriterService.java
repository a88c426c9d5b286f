package dev.regent.docker;

import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.WriterReport;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/** Runs the Compose service {@code writer}, at a rate that two cores can sustain. */
record WriterService(Compose compose) {
  private static final AtomicInteger NUMBER = new AtomicInteger();

  /** The ledger has the same name as the file with the writer's errors. */
  RunningWriter start(String hosts, int readers) {
    String name = Compose.PROJECT + "-writer-" + NUMBER.incrementAndGet();
    Path output = Output.file("writers", name + ".json");
    Path errors = Output.file("writers", name + ".log");
    String arguments =
        "--name %1$s writer --ledger %1$s.log --hosts %2$s --readers %3$d --rate 200 --progress 250 --seconds 3600"
            .formatted(name, hosts, readers);
    return new RunningWriter(
            compose.start(output, errors, command(arguments)),
            output,
            errors,
            signal -> Program.docker("kill", "--signal", signal, name))
        .awaitWrites();
  }

  /** Checks a ledger that any writer left on the writer's volume. */
  WriterReport verify(String ledger) {
    Program.Result result =
        compose.run("", Duration.ofMinutes(2), command("writer verify --ledger " + ledger));
    return WriterReport.parse(result.status(), result.output(), result.errors());
  }

  private static String[] command(String arguments) {
    return "run --rm --no-deps -T %s --json".formatted(arguments).split(" ");
  }
}
