package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onComplete;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.api.JsonResponse;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.OperatorCommand;
import java.util.List;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * {@code POST /regent/orders}: receives a {@link CommandDocument} from an {@link Operator}.
 * Responds with 200 if the command is accepted, 409 if it is rejected, and 400 if it is invalid.
 */
public record OperatorRoutes(CommandRouter router, CommandAudit orders) {
  private static final Logger LOG = LoggerFactory.getLogger(OperatorRoutes.class);

  /** Returns the route, which must be placed behind the {@link Authorization}. */
  public Route routes() {
    return OperatorPost.to(segment("regent").slash("orders"), this::submit);
  }

  private Route submit(String text, Operator operator) {
    OperatorCommand command;
    try {
      command = CommandDocument.read(text);
    } catch (IllegalArgumentException e) {
      return JsonResponse.declined(StatusCodes.BAD_REQUEST, String.valueOf(e.getMessage()), false);
    }
    orders.add(command, operator);
    return onComplete(
        router.submit(command),
        answer ->
            switch (answer.isSuccess() ? answer.get() : unknown(answer.failed().get())) {
              case Answer.Accepted(String sentence) ->
                  JsonResponse.of(StatusCodes.OK, new Accepted(true, sentence));
              case Answer.Declined declined ->
                  JsonResponse.declined(StatusCodes.CONFLICT, declined);
              case Answer.SettingsRead read ->
                  JsonResponse.of(
                      StatusCodes.OK,
                      new Reloaded(
                          true,
                          "the members have read their configuration",
                          ReloadSummary.written(read)));
              case Answer.ToOperator other -> unexpectedAnswer();
              case Answer.WithRecord other -> unexpectedAnswer();
              case Answer.Confirmation other -> unexpectedAnswer();
            });
  }

  private static Route unexpectedAnswer() {
    return JsonResponse.declined(
        StatusCodes.CONFLICT,
        "a member gave an unexpected answer: check that all members run the same version of Regent",
        false);
  }

  private static Answer unknown(Throwable failure) {
    LOG.warn("the command failed: {}", Failures.describe(failure));
    return new Answer.Declined("the command failed: see this member's log", true);
  }

  record Accepted(boolean accepted, String sentence) {}

  record Reloaded(boolean accepted, String sentence, List<ReloadSummary.Line> changes) {}
}
