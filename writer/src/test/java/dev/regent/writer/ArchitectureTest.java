package dev.regent.writer;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.testing.SharedRules;

@AnalyzeClasses(
    packages = "dev.regent.writer",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule theLedgerDependsOnlyOnTheJdk =
      classes()
          .that()
          .resideInAPackage("..writer.ledger..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage("java..", "org.jspecify.annotations", "dev.regent.writer.ledger..")
          .because("the proof of what was lost must be readable without anything else");

  @ArchTest
  static final ArchRule theLedgerIsPure =
      SharedRules.pure(resideInAPackage("..writer.ledger.."))
          .because("equal facts must give equal verdicts, now and when a ledger is read back");

  @ArchTest
  static final ArchRule onlyPostgresKnowsJdbc =
      noClasses()
          .that()
          .resideOutsideOfPackage("..writer.load.postgres..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.sql..", "javax.sql..", "org.postgresql..")
          .because("a JDBC call blocks, and only that package has threads for it");

  @ArchTest
  static final ArchRule jdbcKnowsNoActors =
      noClasses()
          .that()
          .resideInAnyPackage("..writer.load.postgres..", "..writer.ledger..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko..")
          .because("actors call down, nothing calls up");

  @ArchTest
  static final ArchRule theReportDoesNotDependOnTheLoad =
      noClasses()
          .that()
          .resideInAPackage("..writer.report..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("..writer.load..")
          .because("the load reports; the report does not ask");

  @ArchTest
  static final ArchRule theWriterDependsOnNeitherNodeNorProtocol =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("dev.regent.node..", "dev.regent.protocol..")
          .because("the writer must judge the cluster as any client would");
}
