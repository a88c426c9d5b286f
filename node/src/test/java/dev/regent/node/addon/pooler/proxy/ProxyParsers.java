package dev.regent.node.addon.pooler.proxy;

import dev.regent.node.addon.pooler.polling.Endpoint;
import dev.regent.testing.fuzz.Parser;
import java.nio.ByteBuffer;
import java.util.List;

/** The parsers of the proxy, for {@code FuzzTest}. */
public final class ProxyParsers {
  private ProxyParsers() {}

  public static Parser cancelRequest() {
    ByteBuffer request = ByteBuffer.allocate(16).putInt(16).putInt(80_877_102).putLong(-1);
    return Parser.of("cancel request", List.of(request.array()), CancelRequest::matches);
  }

  public static Parser endpoint() {
    return Parser.ofText(
            "member address",
            List.of("pg-1", "10.0.0.1:5432", "[::1]:5432:7626"),
            text -> !Endpoint.parse(text).host().isEmpty())
        .rejectingWith(IllegalArgumentException.class);
  }
}
