package dev.regent.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.node.addon.pooler.filter.FilterMain;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.view.DoctorCommand;
import dev.regent.node.cli.view.StatusCommand;
import dev.regent.node.network.pekko.ControlProvider;
import dev.regent.node.network.pekko.RingProvider;
import dev.regent.node.network.pekko.SharedCbor;
import dev.regent.node.network.pekko.SharedTransport;
import dev.regent.node.postgres.JdbcPostgres;
import dev.regent.node.postgres.adopt.AdoptionRequest;
import dev.regent.node.postgres.catalog.Extensions;
import dev.regent.node.postgres.directory.DataMove;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.process.Processes;
import dev.regent.node.postgres.process.SignalShell;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.postgres.server.TriggerFile;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.ConfigurationText;
import dev.regent.testing.SharedRules;
import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;

@AnalyzeClasses(packages = "dev.regent.node", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static final List<String> SENSORS_AND_ACTUATORS =
      List.of("network.gossip", "core.heartbeat", "fencing", "postgres.actors");

  /** The classes that run in the guard process. */
  private static final DescribedPredicate<JavaClass> OF_THE_GUARD =
      DescribedPredicate.describe(
          "of the guard's process",
          it ->
              it.getBaseComponentType()
                  .getName()
                  .matches(
                      "dev\\.regent\\.node\\.(fencing\\.(GuardMain|LeaseWatch|GuardLine)"
                          + "|runtime\\.(Program|RunningProgram|Output|Workers|ProcessStat|Unprivileged|Deadline|Threads)"
                          + "|postgres\\.(process\\.(Processes|SignalShell)|api\\.PostgresException))(\\$.*)?"));

  /** The classes of the PostgreSQL implementation that other packages may use directly. */
  private static final DescribedPredicate<JavaClass> ENTRY_POINTS =
      JavaClass.Predicates.belongToAnyOf(
          JdbcPostgres.class, // The wiring creates this class.
          AdoptionRequest.class, // A command uses this while no node runs.
          DataMove.class, // A command uses this, and the node completes an interrupted move.
          Placement.class, // The node checks this at its start and in the doctor.
          Passwords.class, // A command uses this.
          Extensions.class, // The doctor lists the installed extensions.
          TriggerFile.class, // Operators request promotions through this file.
          SignalShell.class, // The guard suspends PostgreSQL with this.
          Processes.class); // The guard kills PostgreSQL with this.

  /** The code that works with PostgreSQL and blocks. The actors call it through its interface. */
  private static final DescribedPredicate<JavaClass> POSTGRES_IMPLEMENTATION =
      JavaClass.Predicates.resideInAPackage("..node.postgres..")
          .and(not(JavaClass.Predicates.resideInAPackage("..node.postgres.actors..")));

  private static final DescribedPredicate<JavaClass> ADD_ONS =
      JavaClass.Predicates.resideInAPackage("..node.addon..");

  private static final DescribedPredicate<JavaClass> ADD_ON_API =
      JavaClass.Predicates.resideInAPackage("..node.api");

  @ArchTest
  static final ArchRule onlyPostgresKnowsJdbc =
      noClasses()
          .that(are(not(POSTGRES_IMPLEMENTATION.or(ADD_ONS))))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.sql..", "javax.sql..", "org.postgresql..")
          .because("a JDBC call blocks, and only that package has threads for it");

  @ArchTest
  static final ArchRule othersSeeTheInterfaceOfPostgres =
      noClasses()
          .that(are(not(POSTGRES_IMPLEMENTATION.or(ADD_ONS))))
          .should()
          .dependOnClassesThat(
              POSTGRES_IMPLEMENTATION
                  .and(not(JavaClass.Predicates.resideInAPackage("..node.postgres.api..")))
                  .and(not(ENTRY_POINTS)))
          .because("how a server is run may change without those who give it orders");

  @ArchTest static final ArchRule packagesHaveNoCycles = SharedRules.packagesHaveNoCycles();
  @ArchTest static final ArchRule classesHaveNoCycles = SharedRules.classesHaveNoCycles();

  @ArchTest
  static final ArchRule onlyTheRunnerStartsPrograms =
      noClasses()
          .that()
          .doNotBelongToAnyOf(Program.class)
          .should()
          .accessTargetWhere(
              calls("java.lang.ProcessBuilder", ".*").or(calls("java.lang.Runtime", "exec")))
          .because("the runner limits the wait, and leaves no worker of a failed program behind");

  @ArchTest
  static final ArchRule fewClassesCreateThreads =
      noClasses()
          .that()
          .doNotBelongToAnyOf(
              Threads.class,
              EventLoop.class, // Its threads tell Pekko when they block.
              FilterMain.class) // Its process runs only the classes of its own package.
          .should()
          .accessTargetWhere(
              calls("java.lang.Thread", "<init>|ofPlatform|ofVirtual|startVirtualThread")
                  .or(calls("java.util.concurrent.Executors", ".*"))
                  .or(
                      calls(
                          "java.util.(Timer|concurrent.(.*PoolExecutor|ForkJoinPool))", "<init>")))
          .because("every thread then has a name, and none keeps the process from exiting");

  @ArchTest
  static final ArchRule fewClassesSleep =
      noClasses()
          .that()
          .doNotBelongToAnyOf(
              Deadline.class,
              FilterMain.class) // Its process runs only the classes of its own package.
          .should()
          .accessTargetWhere(
              calls("java.lang.Thread", "sleep")
                  .or(calls("java.util.concurrent.TimeUnit", "sleep|timedWait"))
                  .or(calls("java.util.concurrent.locks.LockSupport", "park.*")))
          .because("a wait needs a deadline by the monotonic clock, or must say that it has none");

  @ArchTest
  static final ArchRule noMethodSearchesTheMessageOfAnException =
      methods()
          .that()
          .areNotDeclaredIn(ConfigurationText.class) // The parser's errors differ only in text.
          .and()
          .areNotDeclaredIn(Regent.class) // It adds a hint if an error names a cluster setting.
          .should(
              ArchCondition.from(
                  DescribedPredicate.describe(
                      "not search the message of an exception",
                      (JavaMethod method) -> !searchesMessage(method))))
          .because(
              "rewording a message must not change what the code does: give the failure a type");

  @ArchTest
  static final ArchRule addOnsShareOnlyTheClientOfCommands =
      noClasses()
          .that(are(ADD_ONS))
          .should()
          .dependOnClassesThat(
              JavaClass.Predicates.resideInAnyPackage("..cli.admin..", "..cli.view..")
                  .and(
                      not(
                          JavaClass.Predicates.belongToAnyOf(
                              StatusCommand.class, DoctorCommand.class))))
          .because("the built-in commands can then be changed without the add-ons");

  /** Recognizes only the usual form, which gets and searches the message on one line. */
  private static boolean searchesMessage(JavaMethod method) {
    List<Integer> messageLines =
        method.getAccessesFromSelf().stream()
            .filter(
                calls(".*(Exception|Error|Throwable)", "getMessage")
                    .or(calls(".*Failures", "describe")))
            .map(JavaAccess::getLineNumber)
            .toList();
    return method.getAccessesFromSelf().stream()
        .filter(
            calls("java.lang.String", "contains|startsWith|endsWith|matches")
                .or(calls("java.util.regex.Pattern", "matcher")))
        .anyMatch(search -> messageLines.contains(search.getLineNumber()));
  }

  /** Matches calls and method references by regular expressions for the class and the method. */
  private static DescribedPredicate<JavaAccess<?>> calls(String owner, String method) {
    return DescribedPredicate.describe(
        "it is %s.%s".formatted(owner, method),
        it -> it.getTargetOwner().getName().matches(owner) && it.getName().matches(method));
  }

  @ArchTest
  static final ArchRule theStatementFilterNeedsTheJdkOnly =
      classes()
          .that()
          .resideInAPackage("..pooler.filter")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "..pooler.filter", "java..", "javax.net..", "jdk.net", "org.jspecify.annotations")
          .because("its process has no libraries on its class path");

  @ArchTest
  static final ArchRule theGuardNeedsTheJdkOnly =
      classes()
          .that(are(OF_THE_GUARD))
          .should()
          .onlyDependOnClassesThat(
              are(OF_THE_GUARD)
                  .or(
                      JavaClass.Predicates.resideInAnyPackage(
                          "java..", "org.jspecify.annotations")))
          .because("its class path is this module's own classes: a library would not be found");

  @ArchTest
  static final ArchRule onlyMembershipAndTheWiringKnowTheRing =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "..node.network.gossip..", "..node.network.pekko..", "..node.wiring..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko.cluster..")
          .because("gossip may suspect, and nothing else: no decision counts its members (S1, S3)");

  @ArchTest
  static void sensorsAndActuatorsAreStrangers(JavaClasses classes) {
    for (String each : SENSORS_AND_ACTUATORS) {
      String[] others =
          SENSORS_AND_ACTUATORS.stream()
              .filter(other -> !other.equals(each))
              .map(other -> "dev.regent.node." + other + "..")
              .toArray(String[]::new);
      noClasses()
          .that()
          .resideInAPackage("dev.regent.node." + each + "..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(others)
          .allowEmptyShould(true)
          .because("sensors never decide and actuators never ask: only the decision joins them")
          .check(classes);
    }
  }

  @ArchTest
  static final ArchRule nobodyDecidesByTheClockOnTheWall =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.regent.node.network.certificates..", // Certificates have a validity period.
              "dev.regent.node.cli..",
              "dev.regent.node.addon.backup..", // Schedules and restore targets are times of day.
              "dev.regent.node.addon.setup..", // It issues certificates and compares clocks.
              "dev.regent.node.observation.doctor..", // It compares the members' clocks.
              "dev.regent.node.observation.environment..", // It records times of day.
              "dev.regent.node.observation.history..",
              "dev.regent.node.network.tls..") // Certificates expire by the wall clock.
          .and()
          .doNotHaveFullyQualifiedName(
              "dev.regent.node.fencing.GuardMain") // The guard's log has timestamps.
          .and()
          .doNotHaveFullyQualifiedName(
              "dev.regent.node.http.ConfigRoutes") // The later of two concurrent changes wins.
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(Clock.class, Date.class, OffsetDateTime.class, ZonedDateTime.class)
          .because("it may be stepped by an hour, and no lease may notice");

  @ArchTest
  static final ArchRule whatWatchesDecidesNothing =
      noClasses()
          .that()
          .resideInAnyPackage(
              "..node.core.coordinator..",
              "..node.core.witness..",
              "..node.core.heartbeat..",
              "..node.fencing..",
              "..node.postgres.actors..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "..node.observation.history..",
              "..node.observation.environment..",
              "..node.observation.hooks..",
              "..node.observation.metrics..",
              "..node.observation.doctor..")
          .because(
              "history, hooks, metrics and the doctor may fail, and nothing may depend on them");

  @ArchTest
  static final ArchRule onlyMainKnowsTheAddOns =
      noClasses()
          .that(are(not(ADD_ONS.and(not(ADD_ON_API)))))
          .and()
          .doNotBelongToAnyOf(Main.class)
          .should()
          .dependOnClassesThat(ADD_ONS.and(not(ADD_ON_API)))
          .because("a member can then be read and changed without knowing any optional feature");

  @ArchTest
  static final ArchRule addOnsDoNotKnowOneAnother =
      slices()
          .matching("dev.regent.node.addon.(*)..")
          .should()
          .notDependOnEachOther()
          .ignoreDependency(DescribedPredicate.alwaysTrue(), ADD_ON_API)
          .because("each can then be changed or removed without the others");

  @ArchTest
  static final ArchRule onlyConfigurationSelectsTheSharedTransport =
      noClasses()
          .that()
          .resideOutsideOfPackage("..node.network.pekko")
          .should()
          .dependOnClassesThat()
          .belongToAnyOf(
              SharedTransport.class, ControlProvider.class, RingProvider.class, SharedCbor.class)
          .because("an ordinary member uses Pekko's own transport");

  @ArchTest
  static final ArchRule nodeAndWriterAreStrangers =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.regent.writer..")
          .because("the writer must judge the cluster as any client would");
}
