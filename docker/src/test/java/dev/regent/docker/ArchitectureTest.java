package dev.regent.docker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.testing.SharedRules;

@AnalyzeClasses(packages = "dev.regent.docker")
class ArchitectureTest {
  @ArchTest
  static final ArchRule onlyProgramStartsProcesses =
      noClasses()
          .that()
          .doNotBelongToAnyOf(Program.class, ArchitectureTest.class)
          .should()
          .dependOnClassesThat()
          .areAssignableTo(ProcessBuilder.class)
          .because("each process needs a deadline");

  /** These two classes act as an application, which pauses before it retries. */
  @ArchTest
  static final ArchRule onlyAwaitSleeps =
      SharedRules.sleepsOnlyIn(ClientsIT.class, PatientDataSource.class)
          .because("a test waits for what must come, not for a time in which it usually does");

  @ArchTest
  static final ArchRule theClusterIsSeenFromOutside =
      SharedRules.knowsNoInternals()
          .because("the tests know what an operator and a client know, and no more");
}
