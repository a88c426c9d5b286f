package dev.regent.testing;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Marks a test that is too slow for CI. {@code ./regent test --all} and {@code -Psoak} run it. */
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Tag("slow")
@EnabledIfSystemProperty(
    named = "regent.soak",
    matches = "true",
    disabledReason = "too slow for CI; run ./regent test --all")
public @interface Slow {}
