package dev.regent.core;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.testing.SharedRules;

/** The compiler sees no library. These rules exclude the impure parts of {@code java.base}. */
@AnalyzeClasses(packages = "dev.regent.core", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule theCoreIsPure =
      SharedRules.pure(DescribedPredicate.alwaysTrue())
          .orShould()
          .dependOnClassesThat()
          .resideInAnyPackage("java.io..", "java.nio..", "java.net..", "dev.regent.protocol")
          .because("equal arguments must give equal decisions on a member and in the simulator");

  @ArchTest
  static final ArchRule theVoterDoesNotKnowTheDecision =
      noClasses()
          .that()
          .resideInAPackage("..core.voter..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..core.decision..", "..core.report..")
          .because("a vote depends only on the witness record and on the request");

  @ArchTest static final ArchRule packagesHaveNoCycles = SharedRules.packagesHaveNoCycles();
  @ArchTest static final ArchRule classesHaveNoCycles = SharedRules.classesHaveNoCycles();
}
