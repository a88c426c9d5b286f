package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.getFromResource;

import dev.regent.node.api.Endpoints;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code GET /regent/openapi}: the OpenAPI document for the HTTP API and for the commands' JSON
 * output.
 */
public final class ApiRoutes {
  private ApiRoutes() {}

  public static Route routes() {
    return Endpoints.get(
        "openapi", () -> getFromResource("openapi.json", ContentTypes.APPLICATION_JSON));
  }
}
