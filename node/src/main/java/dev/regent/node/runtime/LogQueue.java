package dev.regent.node.runtime;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import org.slf4j.LoggerFactory;

/**
 * The queue between the loggers and standard output. Logging never blocks, because the process that
 * reads the output may hang. Lines are dropped when the queue is full.
 */
public final class LogQueue {
  /** The appender's name in logback.xml. */
  private static final String NAME = "queue";

  private LogQueue() {}

  /** Flushes the queue before the process exits. Gives up after a second without progress. */
  public static void drain() {
    if (LoggerFactory.getILoggerFactory() instanceof LoggerContext context) {
      drain(context);
    }
  }

  static void drain(LoggerContext context) {
    context.getLogger("postgresql.server").detachAndStopAllAppenders();
    var queue = context.getLogger(Logger.ROOT_LOGGER_NAME).getAppender(NAME);
    if (queue != null) {
      queue.stop();
    }
  }
}
