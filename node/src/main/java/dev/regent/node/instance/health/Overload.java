package dev.regent.node.instance.health;

import dev.regent.core.values.Health;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Pressure;
import dev.regent.node.runtime.PressureGauge;
import java.time.Duration;
import java.util.Optional;

/**
 * Tells an overloaded server from one that hangs. Among a thousand runnable backends, a probe waits
 * longer than its deadline, although every client is being served.
 *
 * @param pressure measures the machine
 * @param isWorking whether a process of the server is runnable or waits for a page
 * @param canWrite whether the WAL disk accepts a write
 */
record Overload(
    Blocking<Optional<Pressure>> pressure,
    Blocking<Boolean> isWorking,
    Blocking<Boolean> canWrite) {
  private static final Duration INTERVAL = Duration.ofMillis(450);

  interface Blocking<T> {
    T get() throws InterruptedException;
  }

  /** Reports an unresponsive server as busy if the load explains its silence. */
  Health excuse(Health health) throws InterruptedException {
    if (!(health instanceof Health.Unresponsive) || !isWorking.get()) {
      return health;
    }
    Optional<Pressure> found = pressure.get();
    return found.isPresent() && canWrite.get()
        ? new Health.Busy("it answers slowly, because " + found.get().description())
        : health;
  }

  /** Measures the pressure for up to a second. */
  static Optional<Pressure> measure() throws InterruptedException {
    PressureGauge gauge = PressureGauge.ofProcess();
    Optional<Pressure> found = gauge.read(System.nanoTime());
    for (int i = 0; i < 2 && found.isEmpty(); i++) {
      Deadline.pause(INTERVAL);
      found = gauge.read(System.nanoTime());
    }
    return found;
  }
}
