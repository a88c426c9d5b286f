package dev.regent.node.instance;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/**
 * Numbers requests, so that a slow task can find out whether a newer request has superseded its
 * own. This counter is unrelated to the generation of an epoch.
 */
final class Generation {
  private final AtomicLong number = new AtomicLong();

  /**
   * Supersedes all earlier requests. Returns a condition that is true until the next call of this
   * method.
   */
  BooleanSupplier next() {
    return is(number.incrementAndGet());
  }

  /** Returns a condition that is true until the next call of {@link #next}. */
  BooleanSupplier current() {
    return is(number.get());
  }

  private BooleanSupplier is(long expected) {
    return () -> number.get() == expected;
  }
}
