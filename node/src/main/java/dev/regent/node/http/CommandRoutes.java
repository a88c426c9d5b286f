package dev.regent.node.http;

import static org.apache.pekko.http.javadsl.server.Directives.complete;
import static org.apache.pekko.http.javadsl.server.Directives.concat;
import static org.apache.pekko.http.javadsl.server.Directives.extractRequest;
import static org.apache.pekko.http.javadsl.server.Directives.get;
import static org.apache.pekko.http.javadsl.server.Directives.onComplete;
import static org.apache.pekko.http.javadsl.server.Directives.parameterList;
import static org.apache.pekko.http.javadsl.server.Directives.path;
import static org.apache.pekko.http.javadsl.server.Directives.post;
import static org.apache.pekko.http.javadsl.server.PathMatchers.segment;

import dev.regent.node.http.port.Connection;
import java.util.List;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.StatusCodes;
import org.apache.pekko.http.javadsl.server.Route;

/**
 * {@code /regent/command}: runs a {@code regent} command inside the node, so that a user on the
 * same machine need not wait for a JVM to start. Read-only commands use {@code GET}, the others
 * {@code POST}.
 */
public record CommandRoutes(Commands commands) {
  /** Runs commands in this process. */
  public interface Commands {
    /**
     * Runs a command and returns its output. The result is empty if the command needs its own
     * process, or if the node is too busy.
     *
     * @param order whether the command may change the cluster
     * @param words the arguments after {@code regent}
     * @param terminal whether the output goes to a terminal
     */
    CompletionStage<Optional<String>> run(boolean order, List<String> words, boolean terminal);
  }

  public Route routes() {
    return path(
        segment("regent").slash("command"),
        () -> concat(get(() -> answer(false)), post(() -> answer(true))));
  }

  private Route answer(boolean order) {
    return extractRequest(
        request ->
            Connection.of(request).local()
                ? parameterList(typed -> answer(order, typed))
                : complete(StatusCodes.FORBIDDEN, "This route accepts only local connections.\n"));
  }

  private Route answer(boolean order, List<Entry<String, String>> typed) {
    List<String> words =
        typed.stream().filter(each -> each.getKey().equals("word")).map(Entry::getValue).toList();
    boolean terminal = typed.stream().anyMatch(each -> each.getKey().equals("terminal"));
    return onComplete(
        commands.run(order, words, terminal),
        said ->
            said.isSuccess() && said.get().isPresent()
                ? complete(said.get().get())
                : complete(
                    StatusCodes.SERVICE_UNAVAILABLE,
                    "The node cannot run this command now; run it as a separate process.\n"));
  }
}
