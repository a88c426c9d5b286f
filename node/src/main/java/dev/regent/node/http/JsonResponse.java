package dev.regent.node.http;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.protocol.text.PlainJson;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Builds HTTP responses with pretty-printed JSON. */
public final class JsonResponse {
  private JsonResponse() {}

  public static Route of(StatusCode code, ObjectNode document) {
    return Directives.complete(
        code, HttpEntities.create(ContentTypes.APPLICATION_JSON, document.toPrettyString() + "\n"));
  }

  /**
   * Responds that a command was rejected.
   *
   * @param passing whether the reason is temporary, so that a retry may succeed
   */
  public static Route declined(StatusCode code, String reason, boolean passing) {
    return of(
        code,
        PlainJson.NODES
            .objectNode()
            .put("accepted", false)
            .put("reason", reason)
            .put("passing", passing));
  }
}
