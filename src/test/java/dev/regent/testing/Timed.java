package dev.regent.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test that has a {@link SpeedLimit}. It runs in its own {@link Area} without that limit,
 * and in the benchmark {@code limits} with it.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Timed {
  /** The area that runs these tests with their limits. */
  String AREA = "limits";
}
