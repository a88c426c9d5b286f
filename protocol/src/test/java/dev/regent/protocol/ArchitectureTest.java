package dev.regent.protocol;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.belongToAnyOf;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.testing.SharedRules;

@AnalyzeClasses(
    packages = "dev.regent.protocol",
    importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  @ArchTest
  static final ArchRule theValuesDependOnlyOnTheJdk =
      classes()
          .that()
          .resideInAPackage("..protocol.values..")
          .should()
          .onlyDependOnClassesThat(
              resideInAnyPackage(
                      "java..", "org.jspecify.annotations", "dev.regent.protocol.values..")
                  // This annotation omits a new field's default, so released versions see no
                  // change.
                  .or(belongToAnyOf(JsonInclude.class)))
          .because("they mean the same on every member and in the simulator");

  @ArchTest
  static final ArchRule theValuesArePure =
      SharedRules.pure(resideInAPackage("..protocol.values.."))
          .because("equal values must stay equal, whenever and wherever they are compared");

  @ArchTest
  static final ArchRule theProtocolDependsOnNeitherNodeNorWriterNorJdbc =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("dev.regent.node..", "dev.regent.writer..", "java.sql..")
          .because("whoever speaks the protocol needs nothing but the protocol");
}
