package dev.regent.docker.operations;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;

/** A cluster with its clients, on which a {@link Run} executes operations of one kind. */
interface Mode<O extends Mode.Kind> extends AutoCloseable {
  /** An operation of a mode. */
  interface Kind {
    /** Whether a fault may interrupt the operation's command. */
    default boolean isTask() {
      return false;
    }
  }

  /** Creates the cluster, and checks that it is healthy. */
  void start(Consumer<String> journal);

  /** Returns the step's procedure and then its checks, by name. */
  Map<String, Runnable> parts(Step<O> step, Consumer<String> journal);

  /** Runs the checks that are too slow to follow every step. */
  default void finish(Consumer<String> journal) {}

  /** Saves the members' logs, and writes their state to the journal. */
  void keepEvidence(Path log, PrintStream journal);

  /** Tries to repair the cluster after a failed step, and returns whether it is healthy again. */
  default boolean recover(Consumer<String> journal) {
    return false;
  }

  /** Returns the command that runs these steps on a cluster like this one. */
  String replayCommand(String steps);

  @Override
  void close();
}
