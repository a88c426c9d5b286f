package dev.regent.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Assigns tests to an area of {@code src/test/areas}, which {@code ./regent test AREA} runs. A
 * method's area overrides that of its class. A test without an area belongs to {@code verify}.
 */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Inherited
public @interface Area {
  /** The tests that {@code mvn verify} runs. */
  String VERIFY = "verify";

  String value();
}
