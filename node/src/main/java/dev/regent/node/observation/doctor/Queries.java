package dev.regent.node.observation.doctor;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Runs the doctor's queries on the member's PostgreSQL server. */
@FunctionalInterface
public interface Queries {
  /** Starts the query. There are no rows if the server is not running. */
  CompletionStage<List<List<String>>> ask(String query);

  /** Waits for the rows of the query. */
  default List<List<String>> rows(String query) {
    return ask(query).toCompletableFuture().join();
  }

  /** Waits for the first column of the query. */
  default List<String> column(String query) {
    return rows(query).stream().map(List::getFirst).toList();
  }

  /** Returns one warning if the query finds any names. They are appended to the problem. */
  default List<Finding> warnIfAny(String query, ProblemCode code, String problem, String remedy) {
    Names names = Names.of(column(query));
    return names.isEmpty() ? List.of() : List.of(Finding.warning(code, problem + names, remedy));
  }
}
