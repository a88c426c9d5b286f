package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.onSuccess;
import static org.apache.pekko.http.javadsl.server.Directives.withoutRequestTimeout;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.api.JsonResponse;
import dev.regent.node.network.settings.SettingsCommand;
import dev.regent.node.network.settings.SettingsReport;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.text.PlainText;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code POST /regent/config}: sets, removes or shows settings on all members. Showing them is a
 * {@code POST} too, so that it always needs an operator's credentials.
 */
public final class ConfigRoutes {
  private static final int MAX_CONCURRENT = 4;
  private static final int MAX_KEY_LENGTH = 200;

  private static final String USAGE =
      "a JSON object is expected, with the keys action (set, unset or show), key (optional for"
          + " show) and value (only for set)";

  private final Supplier<SettingsCommand> commands;
  private final CommandAudit audit;
  private final Semaphore free = new Semaphore(MAX_CONCURRENT);

  /** The supplier returns a new command for each request, and may block. */
  public ConfigRoutes(Supplier<SettingsCommand> commands, CommandAudit audit) {
    this.commands = commands;
    this.audit = audit;
  }

  record Done(boolean accepted, SettingsReport result) {}

  private interface Action {
    SettingsReport run(SettingsCommand command) throws SettingsCommand.FailedException;
  }

  /** Returns the route, which must be placed behind the {@link Authorization}. */
  public Route routes() {
    return OperatorPost.to(segment("regent").slash("config"), this::submit);
  }

  private Route submit(String text, Operator operator) {
    JsonNode request;
    try {
      // The strings are not sanitized, so that an invalid value is rejected instead of altered.
      request = new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      return JsonResponse.declined(StatusCodes.BAD_REQUEST, USAGE, false);
    }
    String action = request.at("/action").asText();
    String typed = PlainText.of(request.at("/key").asText(""), MAX_KEY_LENGTH);
    String key = typed.isEmpty() ? "" : SettingKeys.of(typed);
    JsonNode given = request.at("/value");
    Optional<String> value =
        given.isMissingNode() || given.isNull()
            ? Optional.empty()
            : Optional.of(given.isContainerNode() ? given.toString() : given.asText());
    if (action.equals("show") && value.isEmpty()) {
      return run(command -> command.show(key, request.at("/all").asBoolean()));
    }
    if (key.isEmpty() || !action.equals(value.isPresent() ? "set" : "unset")) {
      return JsonResponse.declined(StatusCodes.BAD_REQUEST, USAGE, false);
    }
    if (given.isContainerNode() && !SettingKeys.isList(key)) {
      return JsonResponse.declined(
          StatusCodes.BAD_REQUEST,
          "the value of this key must be a string, such as \"a, b\"",
          false);
    }
    // The value is left out, because it may be a secret that the command is about to reject.
    audit.add("config %s %s".formatted(action, key), operator);
    return run(command -> command.change(key, value, System.currentTimeMillis()));
  }

  private Route run(Action action) {
    if (!free.tryAcquire()) {
      return JsonResponse.declined(
          StatusCodes.CONFLICT, "other regent config commands are running: try again", true);
    }
    CompletableFuture<Route> response =
        CompletableFuture.supplyAsync(() -> respond(action), Threads.platformPerTask("config"));
    // Each step of the command has its own deadline.
    return withoutRequestTimeout(() -> onSuccess(response, route -> route));
  }

  private Route respond(Action action) {
    try {
      return JsonResponse.of(StatusCodes.OK, new Done(true, action.run(commands.get())));
    } catch (SettingsCommand.FailedException e) {
      return JsonResponse.declined(StatusCodes.CONFLICT, String.valueOf(e.getMessage()), false);
    } catch (CompletionException e) {
      return JsonResponse.declined(
          StatusCodes.CONFLICT,
          "this member is too busy (%s): try again".formatted(Failures.describe(e)),
          true);
    } finally {
      free.release();
    }
  }
}
