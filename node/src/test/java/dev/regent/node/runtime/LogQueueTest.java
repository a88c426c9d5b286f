package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.MDC;

@Isolated // It replaces System.out.
class LogQueueTest {
  /**
   * Logging does not block while standard output is not read, and the first lines appear once it
   * is.
   */
  @Test
  void loggingNeverBlocksOnAHungOutput() throws Exception {
    CountDownLatch reads = new CountDownLatch(1);
    ByteArrayOutputStream read = new ByteArrayOutputStream();
    PrintStream before = System.out;
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    System.setOut(new PrintStream(new Hanging(reads, read), true, StandardCharsets.UTF_8));
    try {
      JoranConfigurator configurator = new JoranConfigurator();
      configurator.setContext(context);
      configurator.doConfigure(LogQueue.class.getResource("/logback.xml"));
      for (int line = 0; line < 10_000; line++) {
        context.getLogger("dev.regent").info("line {}", line);
        if (line == 0) { // Each event is one line, so it cannot forge another event.
          context.getLogger("dev.regent").warn("a\n2026 \u001b[31mb", new IOException("why"));
          context.getLogger("dev.regent").error("a bug", new IllegalStateException("c"));
        }
      }
    } finally {
      reads.countDown();
      LogQueue.drain(context);
      System.setOut(before);
    }
    assertThat(read.toString(StandardCharsets.UTF_8))
        .contains(
            ": line 0\n",
            ": a | 2026 \uFFFD[31mb: why\n",
            ": a bug | java.lang.IllegalStateException: c | ",
            ": line 99\n")
        .doesNotContain(": line 9999\n");
  }

  @Test
  void aLineNamesItsClusterThoughAnActorHasEmptiedTheMdc() throws Exception {
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(MDC.getMDCAdapter());
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(LogQueue.class.getResource("/logback.xml"));
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    AsyncAppender queue = (AsyncAppender) context.getLogger("ROOT").getAppender("queue");
    queue.detachAndStopAllAppenders();
    context.getLogger("ROOT").addAppender(lines);

    new ClusterLog("acme")
        .wrap(
            () -> {
              MDC.clear();
              context.getLogger("dev.regent").info("of a cluster");
            })
        .run();
    context.getLogger("dev.regent").info("of the process");
    context.stop();

    assertThat(lines.list)
        .extracting(ILoggingEvent::getMDCPropertyMap)
        .containsExactly(Map.of("cluster", "acme"), Map.of());
  }

  private static final class Hanging extends OutputStream {
    private final CountDownLatch reads;
    private final OutputStream to;

    Hanging(CountDownLatch reads, OutputStream to) {
      this.reads = reads;
      this.to = to;
    }

    @Override
    public void write(int b) throws java.io.IOException {
      write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int from, int length) throws java.io.IOException {
      try {
        reads.await();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      to.write(bytes, from, length);
    }
  }
}
