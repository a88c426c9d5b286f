package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.entity;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.handleRejections;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.settings.syntax.ValueLimits;
import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.MalformedRequestContentRejection;
import org.apache.pekko.http.javadsl.server.PathMatcher0;
import org.apache.pekko.http.javadsl.server.RejectionHandler;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/** Builds the routes through which an operator changes the cluster. */
public final class OperatorPost {
  /** This equals {@code max-content-length} in control.conf. */
  public static final int MAX_BYTES = 64 * 1024;

  public static final String TOO_LARGE =
      "the request is too large: it may have %d kB, and a setting's value %d characters"
          .formatted(MAX_BYTES / 1024, ValueLimits.MAX_LENGTH);

  /** Reading a body as a string is rejected only if it exceeds the limit or is cut off. */
  private static final RejectionHandler LIMIT =
      RejectionHandler.newBuilder()
          .handle(
              MalformedRequestContentRejection.class,
              rejection -> JsonResponse.declined(StatusCodes.CONTENT_TOO_LARGE, TOO_LARGE, false))
          .build();

  private OperatorPost() {}

  /** Returns a POST route that passes on the body and its sender. */
  static Route to(PathMatcher0 path, BiFunction<String, Operator, Route> submit) {
    return path(
        path, () -> post(() -> extractRequest(request -> body(Operator.of(request), submit))));
  }

  private static Route body(Operator operator, BiFunction<String, Operator, Route> submit) {
    return handleRejections(
        LIMIT,
        () ->
            entity(
                Unmarshaller.entityToString(),
                text ->
                    ValueLimits.isTooDeep(text)
                        ? JsonResponse.declined(
                            StatusCodes.BAD_REQUEST, ValueLimits.TOO_DEEP, false)
                        : submit.apply(text, operator)));
  }
}
