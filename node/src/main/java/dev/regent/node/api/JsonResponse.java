package dev.regent.node.api;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Shortfall;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpEntities;
import org.apache.pekko.http.javadsl.model.StatusCode;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;

/** Builds HTTP responses with pretty-printed JSON. */
public final class JsonResponse {
  private static final ObjectMapper JSON = PlainJson.mapper();

  private JsonResponse() {}

  /** Responds with a Java record as JSON. Each record component becomes a key. */
  public static Route of(StatusCode code, Object document) {
    return Directives.complete(
        code,
        HttpEntities.create(
            ContentTypes.APPLICATION_JSON, JSON.valueToTree(document).toPrettyString() + "\n"));
  }

  /** Responds that this member cannot answer now. */
  public static Route unavailable(String error) {
    return of(StatusCodes.SERVICE_UNAVAILABLE, new Unavailable(error));
  }

  /**
   * Responds that a command was rejected.
   *
   * @param passing whether the reason is temporary, so that a retry may succeed
   */
  public static Route declined(StatusCode code, String reason, boolean passing) {
    return declined(code, new Answer.Declined(reason, passing));
  }

  public static Route declined(StatusCode code, Answer.Declined answer) {
    return of(code, new Declined(false, answer.reason(), answer.passing(), answer.shortfall()));
  }

  record Declined(boolean accepted, String reason, boolean passing, Shortfall shortfall) {}

  record Unavailable(String error) {}
}
