package dev.regent.node.fencing;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A process that renews a guard's lease and does nothing else. */
final class LeaseFeeder {
  static final Duration LEASE = Duration.ofMillis(700);
  private static final Duration HEARTBEAT = Duration.ofMillis(100);

  private LeaseFeeder() {}

  /** Guards the data directory given as the argument, and then prints a line. */
  public static void main(String... arguments) throws Exception {
    Guard guard = GuardProcess.start(Path.of(arguments[0]), () -> {});
    boolean told = false;
    while (guard.lease(System.nanoTime() + LEASE.toNanos())) {
      if (!told) {
        System.out.println("feeding");
        told = true;
      }
      LockSupport.parkNanos(HEARTBEAT.toNanos());
    }
  }
}
