package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.LoggingEvent;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class ServerLogAppenderTest {
  private final ByteArrayOutputStream standardError = new ByteArrayOutputStream();

  @TempDir Path folder;

  @Test
  void keepsTheFormatButNoControlCharacters() {
    write(new ServerLogAppender(Optional.empty(), 0, standardError), "\tfrom\tt \u001b[2J\r");
    assertThat(standardError.toString(StandardCharsets.UTF_8)).isEqualTo("\tfrom\tt \uFFFD[2J\n");
  }

  @Test
  void keepsOneOlderFileWhenTheFileIsFull() throws Exception {
    Path log = folder.resolve("postgresql.log");
    for (String line : new String[] {"first", "second", "third", "4"}) {
      write(new ServerLogAppender(Optional.of(log), 7, standardError), line);
    }
    assertThat(Files.readString(folder.resolve("postgresql.log.old"))).isEqualTo("first\nsecond\n");
    assertThat(Files.readString(log)).isEqualTo("third\n4\n");

    write(new ServerLogAppender(Optional.of(log), 7, standardError), "5");
    assertThat(Files.readString(folder.resolve("postgresql.log.old"))).isEqualTo("third\n4\n");
    assertThat(folder.toFile().list()).hasSize(2);
  }

  @Test
  void fallsBackToStandardError() {
    Path log = folder.resolve("missing/postgresql.log");
    write(new ServerLogAppender(Optional.of(log), 100, standardError), "line");
    assertThat(standardError.toString(StandardCharsets.UTF_8)).isEqualTo("line\n");
  }

  @Test
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void dropsLinesInsteadOfWaitingForAReaderThatHangs() {
    CompletableFuture<Boolean> reads = new CompletableFuture<>();
    AtomicLong written = new AtomicLong();
    OutputStream hanging =
        new OutputStream() {
          @Override
          public void write(int single) {
            write(new byte[1], 0, 1);
          }

          @Override
          public void write(byte[] bytes, int offset, int length) {
            reads.join();
            written.addAndGet(length);
          }
        };
    ServerLogAppender appender = new ServerLogAppender(Optional.empty(), 0, hanging);
    for (int i = 0; i < 100; i++) {
      appender.append(event("x".repeat(60_000)));
    }
    reads.complete(true);
    appender.stop();
    assertThat(written.get()).isBetween(1L, 4L << 20);
  }

  private static void write(ServerLogAppender appender, String line) {
    appender.append(event(line));
    appender.stop();
  }

  private static LoggingEvent event(String line) {
    LoggingEvent event = new LoggingEvent();
    event.setMessage(line);
    return event;
  }
}
