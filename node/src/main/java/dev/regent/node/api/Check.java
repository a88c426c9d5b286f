package dev.regent.node.api;

import static java.util.Locale.ROOT;

import dev.regent.protocol.status.Finding;
import java.util.List;

/** One of the checks that a member runs for {@code regent doctor}. */
@FunctionalInterface
public interface Check {

  /**
   * Returns the current problems. Runs on its own thread and may block, but must change nothing.
   */
  List<Finding> findings() throws Exception;

  /** Returns the check's name for messages. */
  default String name() {
    return getClass().getSimpleName().replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(ROOT);
  }
}
