package dev.regent.node.runtime;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.pattern.CompositeConverter;
import dev.regent.protocol.text.PlainText;

/**
 * The converter {@code %plain(…)} for log patterns. It keeps each event on one line, even if its
 * text contains line breaks, and hides the {@link KnownSecrets}.
 */
public final class PlainLog extends CompositeConverter<ILoggingEvent> {
  @Override
  protected String transform(ILoggingEvent event, String text) {
    return PlainText.of(KnownSecrets.hide(text).strip());
  }
}
