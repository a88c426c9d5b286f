package dev.regent.testing;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.syntax.elements.ClassesShouldConjunction;
import com.tngtech.archunit.library.dependencies.SliceAssignment;
import com.tngtech.archunit.library.dependencies.SliceIdentifier;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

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
            "dev.regent.core..",
            "dev.regent.node..",
            "dev.regent.protocol.messages..",
            "dev.regent.protocol.values..",
            "dev.regent.writer..");
  }

  /** The packages can be read from the bottom up. */
  public static ArchRule packagesHaveNoCycles() {
    return slices()
        .assignedFrom(each("package", JavaClass::getPackageName))
        .should()
        .beFreeOfCycles()
        .because("a reader of one package then needs only the packages below it");
  }

  /** The classes can be read from the bottom up. */
  public static ArchRule classesHaveNoCycles() {
    return slices()
        .assignedFrom(each("class", it -> writtenClassOf(it).getName()))
        .should()
        .beFreeOfCycles()
        .because("a reader who follows the calls downward then comes to an end");
  }

  private static SliceAssignment each(String kind, Function<JavaClass, String> name) {
    return new SliceAssignment() {
      @Override
      public SliceIdentifier getIdentifierOf(JavaClass javaClass) {
        return SliceIdentifier.of(name.apply(javaClass));
      }

      @Override
      public String getDescription() {
        return "each " + kind;
      }
    };
  }

  /** Returns the enclosing top-level class. For a generated builder, returns that of its record. */
  private static JavaClass writtenClassOf(JavaClass any) {
    JavaClass outermost = any;
    while (outermost.getEnclosingClass().isPresent()) {
      outermost = outermost.getEnclosingClass().get();
    }
    Optional<JavaMethod> build = outermost.tryGetMethod("build");
    return outermost.getSimpleName().endsWith("Builder") && build.isPresent()
        ? writtenClassOf(build.get().getRawReturnType())
        : outermost;
  }
}
