package dev.regent.core.simulation.engine;

/** A machine's monotonic clock: it begins anywhere and runs a little too fast or too slow. */
public record Clock(long offset, double drift) {

  public long local(long now) {
    return offset + now + (long) (now * drift);
  }

  /** Converts a duration on this clock to real time. */
  public long real(long duration) {
    return (long) (duration / (1 + drift));
  }

  /** Converts a reading of this clock to real time. */
  public long when(long local) {
    return (long) ((local - offset) / (1 + drift));
  }
}
