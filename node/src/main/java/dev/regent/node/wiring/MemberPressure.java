package dev.regent.node.wiring;

import dev.regent.core.values.Pressure;
import dev.regent.node.postgres.api.Diagnostics;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.PressureGauge;
import java.time.Duration;
import java.util.Optional;

/** Finds what may delay a data member's heartbeats. Does not block, and is not thread-safe. */
final class MemberPressure {
  /** Without a class cache, a node may take this long to load its classes and start gossip. */
  private static final Duration COLD_START =
      Duration.ofSeconds(Boolean.getBoolean("launcher.coldStart") ? 45 : 0);

  private final Diagnostics postgres;
  private final PressureGauge gauge = PressureGauge.ofProcess();
  private final Deadline warm = Deadline.after(COLD_START);

  MemberPressure(Diagnostics postgres) {
    this.postgres = postgres;
  }

  /** Returns the pressure that needs the longest lease. */
  Optional<Pressure> read() {
    Optional<Pressure> measured = gauge.read(System.nanoTime());
    if (postgres.isCrowded()) {
      return Optional.of(Pressure.MANY_SESSIONS);
    }
    return warm.hasPassed() || measured.filter(it -> it != Pressure.DISK).isPresent()
        ? measured
        : Optional.of(Pressure.COLD_START);
  }
}
