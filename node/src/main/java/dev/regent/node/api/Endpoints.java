package dev.regent.node.api;

import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.PathMatchers;
import org.apache.pekko.http.javadsl.server.Route;

/** Builds the routes of the HTTP API below {@code /regent}. */
public final class Endpoints {
  private Endpoints() {}

  /** Answers GET requests for {@code /regent/RESOURCE}. */
  public static Route get(String resource, Supplier<Route> answer) {
    return Directives.path(
        PathMatchers.segment("regent").slash(resource), () -> Directives.get(answer));
  }
}
