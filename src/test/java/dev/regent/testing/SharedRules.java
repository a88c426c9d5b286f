package dev.regent.testing;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/** The architecture rules that more than one module has. */
public final class SharedRules {
  private SharedRules() {}

  /** These classes use no clock, random numbers, threads, log or database. */
  public static ClassesShouldConjunction pure(DescribedPredicate<? super JavaClass> classes) {
    return noClasses()
        .that(classes)
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Clock.class, Random.class, Thread.class, System.Logger.class)
        .orShould()
        .dependOnClassesThat()
        .resideInAnyPackage("java.util.concurrent..", "java.util.logging..", "java.sql..")
        .orShould()
        .callMethod(System.class, "currentTimeMillis")
        .orShould()
        .callMethod(System.class, "nanoTime")
        .orShould()
        .callMethod(Instant.class, "now")
        .orShould()
        .callMethod(UUID.class, "randomUUID")
        .orShould()
        .callMethod(Math.class, "random");
  }

  /** No other class sleeps, so that code waits for a condition and not for a fixed time. */
  public static ClassesShouldConjunction sleepsOnlyIn(Class<?>... sleepers) {
    return noClasses()
        .that()
        .doNotBelongToAnyOf(sleepers)
        .should()
        .callMethod(Thread.class, "sleep", Duration.class)
        .orShould()
        .callMethod(Thread.class, "sleep", long.class)
        .orShould()
        .callMethod(TimeUnit.class, "sleep", long.class);
  }

  /** The module uses only what an operator and a client can see of a cluster. */
  public static ClassesShouldConjunction knowsNoInternals() {
    return noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "dev.regent.node..",
            "dev.regent.protocol.messages..",
            "dev.regent.protocol.values..",
            "dev.regent.writer..");
  }
}
