package dev.regent.node.addon.api;

/**
 * Periodic work of an add-on. The action may block. If it throws, the failure is logged and the
 * action runs again at its next turn.
 *
 * @param name the description with which the job's error messages begin, such as "taking a backup"
 */
public record Job(String name, Action action) {
  /** One run of a job. */
  @FunctionalInterface
  public interface Action {
    void run() throws Exception;
  }
}
