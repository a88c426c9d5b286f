package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.optionalHeaderValueByName;
import static org.apache.pekko.http.javadsl.server.Directives.path;

import dev.regent.node.observation.metrics.Metrics;
import java.nio.charset.StandardCharsets;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** {@code GET /metrics}: the endpoint that Prometheus scrapes. */
public record MetricsRoutes(Metrics metrics) {
  public Route routes() {
    return path(
        "metrics",
        () ->
            get(
                () ->
                    optionalHeaderValueByName(
                        "Accept",
                        accept ->
                            onSuccess(
                                metrics.scrape(accept.orElse("")),
                                page ->
                                    complete(
                                        StatusCodes.OK,
                                        HttpEntities.create(
                                            ContentTypes.parse(page.contentType()),
                                            page.content().getBytes(StandardCharsets.UTF_8)))))));
  }
}
