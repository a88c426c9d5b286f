package dev.regent.node.observation.doctor;

import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.Names;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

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
    return warnIfAny(query, code, problem, rows -> remedy);
  }

  /** Like the other method, with a remedy that depends on the rows. */
  default List<Finding> warnIfAny(
      String query, ProblemCode code, String problem, Function<List<List<String>>, String> remedy) {
    List<List<String>> rows = rows(query);
    Names names = Names.of(rows.stream().map(List::getFirst).toList());
    return names.isEmpty()
        ? List.of()
        : List.of(Finding.warning(code, problem + names, remedy.apply(rows)));
  }
}
