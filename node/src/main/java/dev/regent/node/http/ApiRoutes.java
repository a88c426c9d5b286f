package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.getFromResource;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code GET /regent/openapi}: the OpenAPI document for the HTTP API and for the commands' JSON
 * output.
 */
public final class ApiRoutes {
  private ApiRoutes() {}

  public static Route routes() {
    return path(
        segment("regent").slash("openapi"),
        () -> get(() -> getFromResource("openapi.json", ContentTypes.APPLICATION_JSON)));
  }
}
