package dev.regent.node.postgres;

import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Lets slow work find out whether a newer request has replaced the one that it carries out. */
final class Generation {
  private final AtomicLong number = new AtomicLong();

  /** Replaces all earlier requests. The result is true until the next call. */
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
