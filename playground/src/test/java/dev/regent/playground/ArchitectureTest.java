package dev.regent.playground;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.playground.machine.Pause;
import dev.regent.testing.SharedRules;

@AnalyzeClasses(packages = "dev.regent.playground")
class ArchitectureTest {
  @ArchTest
  static final ArchRule theClusterIsSeenFromOutside =
      SharedRules.knowsNoInternals()
          .because("the playground knows what an operator and a client know, and no more");

  @ArchTest
  static final ArchRule onlyPauseSleeps =
      SharedRules.sleepsOnlyIn(Pause.class)
          .because("what must come is waited for, not a time in which it usually does");

  @ArchTest
  static final ArchRule theMachineKnowsNoCluster =
      noClasses()
          .that()
          .resideInAnyPackage("..playground.machine..", "..playground.screen..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("..playground.cluster..", "..playground.load..")
          .because("what this machine offers, and what is shown, is the same for any cluster");
}
