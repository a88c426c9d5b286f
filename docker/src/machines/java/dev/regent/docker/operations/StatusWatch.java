package dev.regent.docker.operations;

import static dev.regent.docker.MachineCluster.ARBITER;

import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.Finding;
import dev.regent.testing.Await;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Consumer;

/** Reads the arbiter's status as a monitoring system would, and records each first problem. */
final class StatusWatch implements AutoCloseable {
  private static final Await PACE = new Await(Duration.ofSeconds(1));
  private static final Duration UNLIMITED = Duration.ofDays(7);

  /** The members need a few seconds to tell a fault from its first symptoms. */
  private static final int REPETITIONS_UNTIL_LASTING = 5;

  private static final MemberClient<ClusterStatus> CLIENT =
      MemberClient.forStatus(Duration.ofSeconds(5));
  private final ExecutorService thread = Executors.newSingleThreadExecutor();
  private volatile boolean isClosed;
  private final Set<Finding> lasting = new LinkedHashSet<>();
  private String last = "";
  private int repetitions;

  void start(Consumer<String> journal) {
    thread.execute(
        () ->
            PACE.until(
                "the watch is closed",
                UNLIMITED,
                () -> {
                  record(problems().flatMap(all -> all.stream().findFirst()), journal);
                  return isClosed;
                }));
  }

  /** Returns the problems in the arbiter's status; empty if the arbiter does not answer. */
  static Optional<List<Finding>> problems() {
    return CLIENT.ask(ARBITER.address() + ":7626").join().ifReceived().map(ClusterStatus::findings);
  }

  /** Returns the problems that have stayed the first one for a while since the previous call. */
  synchronized List<Finding> takeLasting() {
    List<Finding> taken = List.copyOf(lasting);
    lasting.clear();
    repetitions = REPETITIONS_UNTIL_LASTING; // The current problem began before this call.
    return taken;
  }

  private synchronized void record(Optional<Finding> first, Consumer<String> journal) {
    String text =
        first.map(it -> "%s %s %s".formatted(it.code(), it.members(), it.problem())).orElse("none");
    if (!text.equals(last)) {
      journal.accept("  first problem in the status: " + text);
      last = text;
      repetitions = 0;
    } else if (++repetitions == REPETITIONS_UNTIL_LASTING) {
      first.ifPresent(lasting::add);
    }
  }

  @Override
  public void close() {
    isClosed = true;
    thread.close();
  }
}
