package dev.regent.node.http;

import java.net.InetAddress;
import org.apache.pekko.http.javadsl.model.AttributeKey;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * The authenticated sender of a command.
 *
 * @param proof a description of the credentials that were presented
 */
record Operator(String proof, InetAddress from) {
  private static final AttributeKey<Operator> KEY = AttributeKey.create("operator", Operator.class);

  /** The sender of a request that has passed the {@link Authorization}. */
  static Operator of(HttpRequest request) {
    return request.getAttribute(KEY).orElseThrow();
  }

  HttpRequest mark(HttpRequest request) {
    return request.addAttribute(KEY, this);
  }

  @Override
  public String toString() {
    return "%s, from %s".formatted(proof, from.getHostAddress());
  }
}
