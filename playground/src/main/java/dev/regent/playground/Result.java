package dev.regent.playground;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.WriterResult;
import dev.regent.playground.screen.Screen;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The result of a demo.
 *
 * @param before the status before the fault
 * @param after the status once redundancy was restored
 * @param back how long the old primary took to become a standby again
 */
record Result(
    Fault fault,
    Status before,
    Status after,
    WriterResult verdict,
    Duration back,
    Cluster cluster) {

  /**
   * Returns 0 if no row is lost, 1 if rows are lost or duplicated, and 3 if the rows could not be
   * checked.
   */
  int exitStatus() {
    if (verdict.lost() < 0) {
      return Main.NOT_SHOWN;
    }
    return verdict.exitStatus() == 0 ? 0 : 1;
  }

  void show(Screen screen) {
    boolean good = exitStatus() == 0;
    screen.plain("");
    screen.bold("Result: " + verdict.sentence());
    line(screen, "acknowledged", verdict.acknowledged() + " rows");
    line(screen, "lost", lost());
    line(
        screen,
        "unknown",
        "%d rows were sent but not acknowledged (committed: %d)"
            .formatted(verdict.unknown(), verdict.unknownPresent()));
    line(screen, "write outage", seconds(verdict.outage()));
    line(screen, "primary", change(before.primary().orElse("?"), after.primary().orElse("?")));
    line(screen, "epoch", change(before.epoch(), after.epoch()));
    line(screen, "timeline", change(before.timeline(), after.timeline()));
    line(
        screen,
        "redundant again",
        seconds(back)
            + (fault.recoversAutomatically()
                ? " after the fault"
                : " after the old primary came back"));
    line(
        screen,
        "state",
        cluster.folder() + (good ? "" : ": the members' logs, the writer's ledger"));
  }

  private String lost() {
    if (verdict.lost() < 0) {
      return "not known";
    }
    String level = cluster.plan().commitLevel();
    boolean waits = !level.equals("off") && !level.equals("local");
    return verdict.lost() == 0 || waits
        ? Long.toString(verdict.lost())
        : verdict.lost()
            + ": with synchronous_commit = "
            + level
            + ", commits do not wait for a standby, so a crash may lose the latest ones";
  }

  private static void line(Screen screen, String name, String value) {
    screen.plain(String.format(Locale.ROOT, "  %-16s %s", name, value));
  }

  private static String seconds(Duration time) {
    return String.format(Locale.ROOT, "%.2f s", time.toMillis() / 1e3);
  }

  private static String change(Object from, Object to) {
    return from.equals(to) ? from + ", as before" : from + " -> " + to;
  }

  /** The output of {@code --json}. */
  record Output(
      String fault,
      long acknowledged,
      long lost,
      long unknown,
      long unknownPresent,
      long outageMillis,
      long backMillis,
      String state,
      Summary before,
      Summary after) {}

  record Summary(@Nullable String primary, long epoch, long timeline) {
    Summary(Status status) {
      this(status.primary().orElse(null), status.epoch(), status.timeline());
    }
  }

  String json() {
    return new ObjectMapper()
        .valueToTree(
            new Output(
                fault.name(),
                verdict.acknowledged(),
                verdict.lost(),
                verdict.unknown(),
                verdict.unknownPresent(),
                verdict.outage().toMillis(),
                back.toMillis(),
                cluster.folder().toString(),
                new Summary(before),
                new Summary(after)))
        .toPrettyString();
  }
}
