package dev.regent.node.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;

/**
 * Logs identical warnings from Pekko at most once a minute. Pekko warns about every failed TLS
 * handshake and retries each second, so a member whose certificate is rejected would fill its log.
 */
public final class RepeatedWarnings extends Filter<ILoggingEvent> {
  private final OncePerMinute<String> logged = new OncePerMinute<>();

  @Override
  public FilterReply decide(ILoggingEvent line) {
    boolean isRepeated =
        line.getLevel().equals(Level.WARN)
            && line.getLoggerName().startsWith("org.apache.pekko.")
            && !logged.tryAcquire(line.getFormattedMessage());
    return isRepeated ? FilterReply.DENY : FilterReply.NEUTRAL;
  }
}
