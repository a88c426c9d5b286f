package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.joran.JoranConfigurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

class RepeatedWarningsTest {
  @Test
  void dropsOnlyTheRepetitionsOfAWarningFromPekko() throws Exception {
    LoggerContext context = new LoggerContext();
    context.setMDCAdapter(new LogbackMDCAdapter());
    JoranConfigurator configurator = new JoranConfigurator();
    configurator.setContext(context);
    configurator.doConfigure(RepeatedWarnings.class.getResource("/logback.xml"));
    AsyncAppender queue = (AsyncAppender) context.getLogger("ROOT").getAppender("queue");
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.start();
    context.getLogger("ROOT").detachAppender(queue);
    context.getLogger("ROOT").addAppender(lines);
    queue.getCopyOfAttachedFiltersList().forEach(lines::addFilter);
    Logger pekko = context.getLogger("org.apache.pekko.remote.artery.Association");

    for (int attempt = 0; attempt < 2; attempt++) {
      pekko.warn("stream to {} failed", "a");
      pekko.warn("stream to {} failed", "b");
      pekko.error("an error");
      context.getLogger("dev.regent").warn("a warning from Regent");
    }
    queue.stop();
    context.stop();

    assertThat(lines.list)
        .extracting(ILoggingEvent::getFormattedMessage)
        .containsExactly(
            "stream to a failed",
            "stream to b failed",
            "an error",
            "a warning from Regent",
            "an error",
            "a warning from Regent");
  }
}
