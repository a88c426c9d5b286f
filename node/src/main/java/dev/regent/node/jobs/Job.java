package dev.regent.node.jobs;

/**
 * Work that a member repeats. The action may block, and must end when it is interrupted.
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
