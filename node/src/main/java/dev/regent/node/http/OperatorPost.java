package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.entity;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;

import java.util.function.BiFunction;
import org.apache.pekko.http.javadsl.server.PathMatcher0;
import org.apache.pekko.http.javadsl.server.Route;
import org.apache.pekko.http.javadsl.unmarshalling.Unmarshaller;

/** Builds the routes through which an operator changes the cluster. */
final class OperatorPost {
  private OperatorPost() {}

  /** Returns a POST route that passes on the body and its sender. */
  static Route to(PathMatcher0 path, BiFunction<String, Operator, Route> submit) {
    return path(
        path,
        () ->
            post(
                () ->
                    extractRequest(
                        request ->
                            entity(
                                Unmarshaller.entityToString(),
                                text -> submit.apply(text, Operator.of(request))))));
  }
}
