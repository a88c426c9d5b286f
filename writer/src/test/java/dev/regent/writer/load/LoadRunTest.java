package dev.regent.writer.load;

import static dev.regent.writer.load.FakeServers.Manner.PRIMARY;
import static dev.regent.writer.load.FakeServers.Manner.REFUSING;
import static dev.regent.writer.load.FakeServers.Manner.STANDBY;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.writer.ledger.Fact;
import dev.regent.writer.ledger.LedgerFile;
import dev.regent.writer.load.postgres.Address;
import dev.regent.writer.report.Console;
import dev.regent.writer.report.Report;
import dev.regent.writer.report.RunStatistics;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LoadRunTest {
  private static final Address MASTER = new Address("pg-master", 5432);
  private static final Address SLAVE = new Address("pg-slave", 5432);
  private static final UUID RUN = new UUID(0, 7);
  private static final Duration LIMIT = Duration.ofSeconds(30);

  private final ActorTestKit kit = ActorTestKit.create();
  private final FakeServers servers = new FakeServers();
  private final ByteArrayOutputStream output = new ByteArrayOutputStream();

  @TempDir Path directory;

  @AfterEach
  void shutDown() {
    kit.shutdownTestKit();
  }

  /** Writer 1 has the odd rows, writer 2 the even ones. */
  @Test
  void aPinnedWriterWritesWhenItsOwnServerIsThePrimary() throws IOException {
    servers.set(MASTER, PRIMARY);
    servers.set(SLAVE, STANDBY);
    try (LedgerFile ledger = ledger()) {
      CompletableFuture<Report> report = write(ledger, LIMIT);
      kit.createTestProbe().awaitAssert(LIMIT, () -> assertThat(servers.written).hasValue(10));
      servers.set(MASTER, REFUSING);
      servers.set(SLAVE, PRIMARY);
      assertThat(report.join().counts().acknowledged()).isEqualTo(20);
    }
  }

  @Test
  void aRunThatCannotBeginPrintsTheServersError() throws IOException {
    servers.set(MASTER, PRIMARY);
    servers.tableRefused = "permission denied for schema public";
    try (LedgerFile ledger = ledger()) {
      assertThat(write(ledger, Duration.ofMillis(300)).join().counts().acknowledged()).isZero();
    }
    assertThat(output.toString(UTF_8))
        .contains("nothing was written: permission denied for schema public");
  }

  private LedgerFile ledger() throws IOException {
    return LedgerFile.create(directory.resolve("ledger"), new Fact.Started(RUN, 0));
  }

  private CompletableFuture<Report> write(LedgerFile ledger, Duration settle) {
    LoadSettings settings =
        new LoadSettings(
            RUN, 2, true, 20, 0, LoadSettings.Readers.NONE, LIMIT, Duration.ofSeconds(5), settle);
    CompletableFuture<Report> report = new CompletableFuture<>();
    kit.spawn(
        LoadRun.write(
            settings,
            ledger,
            new LoadRun.Parts(
                servers,
                List.of(MASTER, SLAVE),
                RunStatistics.blank(RUN, 0),
                new Console(new PrintStream(output, true, UTF_8), false, LIMIT),
                report::complete)));
    return report;
  }
}
