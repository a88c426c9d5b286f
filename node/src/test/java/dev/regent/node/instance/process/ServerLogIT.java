package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** PostgreSQL's log reaches the logger that has its own appender in logback.xml. */
@NeedsPostgres
@Area("postgres")
class ServerLogIT {
  private static final String PREFIX =
      "\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d\\.\\d{3} \\S+ \\[\\d+] client backend ";

  private final Logger logger = (Logger) LoggerFactory.getLogger("postgresql.server");
  private final List<String> lines = new CopyOnWriteArrayList<>();
  private final AppenderBase<ILoggingEvent> appender =
      new AppenderBase<>() {
        @Override
        protected void append(ILoggingEvent event) {
          lines.add(event.getFormattedMessage());
        }
      };

  @BeforeEach
  void listen() {
    appender.start();
    logger.addAppender(appender);
  }

  @AfterEach
  void stopListening() {
    logger.detachAppender(appender);
  }

  @Test
  void errorsFailedLoginsAndSlowQueriesAreLoggedWithTheirTime(@TempDir Path folder)
      throws Exception {
    Map<String, String> settings = Map.of("log_min_duration_statement", "20ms");
    try (TestMember one = TestMember.member("one", folder, settings).asFirstPrimary()) {
      one.ask("reload", one.postgres.settings().configure(one.settings));
      assertThatThrownBy(() -> one.app("select from needle")).isInstanceOf(SQLException.class);
      assertThatThrownBy(() -> one.session("app", "app", "wrong")).isInstanceOf(SQLException.class);
      one.app("select pg_sleep(0.05), '%s' as z".formatted("x".repeat(10_000)));

      awaitLine("ERROR:  relation \"needle\" does not exist.*");
      awaitLine("FATAL:  password authentication failed for user \"app\"");
      awaitLine("LOG:  duration: .*pg_sleep.*x' as z");
      // The servers of other test classes write to the same logger.
      String postmaster = "[%d]".formatted(Processes.postmaster(one.settings.dataDirectory()));
      assertThat(lines)
          .filteredOn(line -> line.contains(postmaster))
          .anyMatch(line -> line.contains("received SIGHUP"))
          .noneMatch(line -> line.contains("contains errors"));
    }
  }

  private void awaitLine(String message) throws Exception {
    new Await(Duration.ofMillis(10))
        .holdsWithin(
            Duration.ofMinutes(1),
            () -> lines.stream().anyMatch(line -> line.matches(PREFIX + message)));
    assertThat(lines).anyMatch(line -> line.matches(PREFIX + message), message);
  }
}
