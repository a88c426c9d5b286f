package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.LoggingEvent;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The logs in a report describe the server, and have neither secrets nor rows. */
class RecentLogTest {
  private static final String PREFIX = "2026-12-31 22:00:00.000 UTC [42] ";

  private static String excerpt(String line) {
    return LogExcerpt.ofServer(line).map(LogExcerpt::withoutSecrets).orElse("");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOG:  statement: select 'hunter'",
        "LOG:  AUDIT: SESSION,1,1,WRITE,INSERT,,,insert into t values ('hunter'),<none>",
        "LOG:  00000: statement: select 'hunter'",
        "LOG:  duration: 1.2 ms  execute <unnamed>: select 'hunter'",
        "LOG:  parameter \"app.licence\" changed to \"hunter\"",
        "LOG:  invalid value for parameter \"app.licence\": \"hunter\"",
        "STATEMENT:  alter role a password 'hunter' LOG:  x",
        "DETAIL:  Key (card)=(hunter) already exists.",
        "DETAIL:  Failed process was running: select 'hunter'",
        "CONTEXT:  COPY t, line 1: \"hunter\"",
        "ERROR:  hunter is not a customer",
        "ERROR:  could not connect to the publisher: host=a password=hunter",
        "FATAL:  could not connect to postgresql://me:hunter@host/db",
        "FATAL:  rejected: PASSWORD 'hunter two'",
        "curl: token hunter was rejected"
      })
  void aValueInPostgresLogIsLeftOut(String message) {
    assertThat(excerpt(PREFIX + message)).doesNotContain("hunter");
  }

  @Test
  void theContinuationOfAStatementIsLeftOut() {
    assertThat(excerpt("\tLOG:  hunter")).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "LOG:  database system is ready to accept connections",
        "FATAL:  password authentication failed for user \"app\"",
        "PANIC:  could not write to file \"pg_wal/xlogtemp.7\": No space left on device",
        "ERROR:  requested WAL segment 000000010000000000000003 has already been removed"
      })
  void aMessageAboutTheServerIsKept(String message) {
    assertThat(excerpt(PREFIX + message)).isEqualTo(PREFIX + message);
  }

  @Test
  void aClusterGetsOnlyItsOwnLastLinesAndNoSecretThatBecameKnownLater() {
    RecentLog log = new RecentLog();
    log.setName("test");
    log.setLayout(
        new PatternLayout() {
          @Override
          public String doLayout(ILoggingEvent event) {
            return event.getMessage();
          }
        });
    log.start();
    IntStream.range(0, RecentLog.MAX_LINES).forEach(i -> append(log, "shop", "line " + i));
    append(log, "crm", "rejected q7Zr81kkPw02");
    KnownSecrets.add("q7Zr81kkPw02");

    assertThat(RecentLog.lines("test", "crm")).containsExactly("rejected (hidden)");
    assertThat(RecentLog.lines("test", "shop"))
        .hasSize(RecentLog.MAX_LINES - 1)
        .startsWith("line 1");
  }

  private static void append(RecentLog log, String cluster, String message) {
    LoggingEvent event = new LoggingEvent();
    event.setMessage(message);
    new ClusterLog(cluster).wrap(() -> log.doAppend(event)).run();
  }
}
