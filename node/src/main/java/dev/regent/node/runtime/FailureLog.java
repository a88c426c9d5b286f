package dev.regent.node.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.pattern.RootCauseFirstThrowableProxyConverter;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;

/**
 * The converter {@code %failure} for log patterns. It describes an event's exception in words. Only
 * bugs and debug messages get a stack trace.
 */
public final class FailureLog extends RootCauseFirstThrowableProxyConverter {
  @Override
  public String convert(ILoggingEvent event) {
    if (!(event.getThrowableProxy() instanceof ThrowableProxy proxy)) {
      return "";
    }
    return event.getLevel().isGreaterOrEqual(Level.INFO) && !Failures.isBug(proxy.getThrowable())
        ? ": " + Failures.describe(proxy.getThrowable())
        : "\n" + super.convert(event);
  }
}
