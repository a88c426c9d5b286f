package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.api.Endpoints;
import dev.regent.node.observation.history.LastHour;
import dev.regent.protocol.text.PlainJson;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/** {@code GET /regent/hour}: the initial data of the web UI's charts. */
public record HourRoutes(LastHour hour) {
  private static final ObjectMapper JSON = PlainJson.mapper();

  public Route routes() {
    return Endpoints.get(
        "hour",
        () ->
            complete(
                StatusCodes.OK,
                HttpEntities.create(
                    ContentTypes.APPLICATION_JSON, JSON.valueToTree(hour.points()).toString())));
  }
}
