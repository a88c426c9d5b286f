package dev.regent.node.instance.log;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerLogTest {
  private static final String LAST_LINE =
      "[7] walreceiver FATAL:  terminating walreceiver process due to administrator command";

  private final List<LogLine> reported = new CopyOnWriteArrayList<>();
  @TempDir private Path data;

  @Test
  void theReasonForAnExitIncludesALineThatWasStillInThePipe() throws Exception {
    ServerLog log = new ServerLog(data, reported::add);

    log.follow(exitedAfter(LAST_LINE));

    assertThat(log.reasonForExit()).isEqualTo(LAST_LINE);
    assertThat(reported).containsExactly(LogLine.parse(LAST_LINE).orElseThrow());
  }

  @Test
  void aLineThatIsCollectedAfterTheNextStartIsNotReported() throws Exception {
    ServerLog log = new ServerLog(data, reported::add);
    log.follow(exitedAfter("[1] postmaster LOG:  starting PostgreSQL"));
    assertThat(log.reasonForExit()).contains("starting PostgreSQL");

    log.detach();
    Files.writeString(data.resolve("current_logfiles"), "stderr server.log\n");
    Files.writeString(data.resolve("server.log"), LAST_LINE + "\n");

    assertThat(log.reasonForExit()).isEqualTo(LAST_LINE);
    assertThat(reported).extracting(LogLine::message).containsExactly("starting PostgreSQL");
  }

  private static RunningProgram exitedAfter(String line) throws IOException, InterruptedException {
    RunningProgram server = Program.of("echo", line).output(Redirect.PIPE).start();
    assertThat(server.awaitExit()).isZero();
    return server;
  }
}
