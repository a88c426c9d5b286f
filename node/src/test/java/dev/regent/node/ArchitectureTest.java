package dev.regent.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.lang.conditions.ArchPredicates.are;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.codeUnits;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaMethod;
import com.tngtech.archunit.core.domain.JavaMethodCall;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ArchRule;
import dev.regent.node.addon.pooler.filter.FilterMain;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.view.DoctorCommand;
import dev.regent.node.cli.view.StatusCommand;
import dev.regent.node.consensus.witness.Bookmark;
import dev.regent.node.consensus.witness.Checksum;
import dev.regent.node.consensus.witness.DurableRecord;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.instance.JdbcPostgres;
import dev.regent.node.instance.adopt.AdoptionRequest;
import dev.regent.node.instance.directory.DataMove;
import dev.regent.node.instance.server.TriggerFile;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.pekko.ControlProvider;
import dev.regent.node.network.pekko.RingProvider;
import dev.regent.node.network.pekko.SharedCbor;
import dev.regent.node.network.pekko.SharedTransport;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.ConfigurationText;
import dev.regent.node.wiring.Node;
import dev.regent.node.wiring.ProcessServices;
import dev.regent.testing.SharedRules;
import java.time.Clock;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.ZonedDateTime;
import java.util.Date;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

@AnalyzeClasses(packages = "dev.regent.node", importOptions = ImportOption.DoNotIncludeTests.class)
class ArchitectureTest {
  private static final List<String> SENSORS_AND_ACTUATORS =
      List.of("network.gossip", "consensus.heartbeat", "fencing", "instance.actors");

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
                          + "|postgres\\.(programs\\.(Processes|SignalShell)|values\\.PostgresException))(\\$.*)?"));

  /** The classes of the PostgreSQL implementation that other packages may use directly. */
  private static final DescribedPredicate<JavaClass> ENTRY_POINTS =
      JavaClass.Predicates.belongToAnyOf(
          JdbcPostgres.class, // The wiring creates this class.
          AdoptionRequest.class, // A command uses this while no node runs.
          DataMove.class, // A command uses this, and the node completes an interrupted move.
          TriggerFile.class); // Operators request promotions through this file.

  /** The code that works with PostgreSQL and blocks. The actors call it through its interface. */
  private static final DescribedPredicate<JavaClass> POSTGRES_IMPLEMENTATION =
      JavaClass.Predicates.resideInAPackage("..node.instance..")
          .and(not(JavaClass.Predicates.resideInAPackage("..node.instance.actors..")));

  private static final DescribedPredicate<JavaClass> ADD_ONS =
      JavaClass.Predicates.resideInAPackage("..node.addon..");

  /** The folders that know nothing about a running member. */
  private static final DescribedPredicate<JavaClass> LIBRARIES =
      folders("addresses", "certificates", "postgres", "disk", "jobs", "runtime", "settings");

  /** The member's own code. The package {@code cli.command} is the API for commands. */
  private static final DescribedPredicate<JavaClass> OF_THE_MEMBER =
      JavaClass.Predicates.resideInAPackage("dev.regent.node..")
          .and(not(LIBRARIES.or(folders("api", "addon", "cli.command"))));

  /** The classes with which the shared arbiter runs members, stores their votes and lists them. */
  private static final DescribedPredicate<JavaClass> FOR_THE_SHARED_ARBITER =
      JavaClass.Predicates.belongToAnyOf(
          Node.class,
          ProcessServices.class,
          ActorSystems.class,
          Environment.class,
          Systemd.class,
          DurableRecord.class,
          RecordFile.class,
          RecordFormat.class,
          Bookmark.class,
          Checksum.class,
          Regent.class,
          StatusCommand.class,
          DoctorCommand.class);

  private static DescribedPredicate<JavaClass> folders(String... names) {
    return JavaClass.Predicates.resideInAnyPackage(
        Stream.of(names).map("dev.regent.node.%s.."::formatted).toArray(String[]::new));
  }

  @ArchTest
  static final ArchRule topLevelFoldersHaveNoCycles =
      slices()
          .matching("dev.regent.node.(*)..")
          .should()
          .beFreeOfCycles()
          .because("a reader of one folder then needs only the folders below it");

  @ArchTest
  static final ArchRule librariesAndTheAddOnApiDoNotKnowTheMember =
      noClasses()
          .that(are(LIBRARIES.or(folders("api"))))
          .should()
          .dependOnClassesThat(are(OF_THE_MEMBER))
          .because("add-ons use them, and must not reach a running member through them");

  @ArchTest
  static final ArchRule addOnsReachTheMemberOnlyThroughTheApi =
      noClasses()
          .that(are(ADD_ONS.and(not(folders("addon.fleet")))))
          .should()
          .dependOnClassesThat(are(OF_THE_MEMBER))
          .because("the member can then be changed without reading the add-ons");

  @ArchTest
  static final ArchRule theSharedArbiterUsesOnlyListedClassesOfTheMember =
      noClasses()
          .that(are(folders("addon.fleet")))
          .should()
          .dependOnClassesThat(are(OF_THE_MEMBER.and(not(FOR_THE_SHARED_ARBITER))))
          .because("it runs members instead of extending one, so the API is not enough for it");

  @ArchTest
  static final ArchRule onlyPostgresKnowsJdbc =
      noClasses()
          .that(are(not(POSTGRES_IMPLEMENTATION.or(folders("postgres", "addon")))))
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("java.sql..", "javax.sql..", "org.postgresql..")
          .because("a JDBC call blocks, so no actor may make one");

  @ArchTest
  static final ArchRule otherPackagesUseOnlyThePostgresApi =
      noClasses()
          .that(are(not(POSTGRES_IMPLEMENTATION)))
          .should()
          .dependOnClassesThat(
              POSTGRES_IMPLEMENTATION
                  .and(not(JavaClass.Predicates.resideInAPackage("..node.instance.api..")))
                  .and(not(ENTRY_POINTS)))
          .because("the way in which the server is run can then change without its callers");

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
  static final ArchRule noMethodComputesADeadline =
      codeUnits()
          .that()
          .areDeclaredInClassesThat(
              are(
                  not(
                      folders(
                          "fencing",
                          "consensus.heartbeat")))) // The lease ends at a time that other code
          // chooses.
          .and()
          .areDeclaredInClassesThat()
          .doNotBelongToAnyOf(Deadline.class, EventLoop.class)
          .should(
              ArchCondition.from(
                  DescribedPredicate.describe(
                      "not compute a deadline", (JavaCodeUnit code) -> !computesDeadline(code))))
          .because("Deadline does that once, and correctly when the clock wraps around");

  /** Recognizes only the usual form, which reads the clock and converts a limit in one method. */
  private static boolean computesDeadline(JavaCodeUnit code) {
    Set<JavaMethodCall> all = code.getMethodCallsFromSelf();
    return all.stream()
            .anyMatch(
                calls("java.lang.System", "nanoTime").or(calls(".*LongSupplier", "getAsLong")))
        && all.stream().anyMatch(calls("java.time.Duration", "toNanos"));
  }

  @ArchTest
  static final ArchRule noMethodSearchesTheMessageOfAnException =
      methods()
          .that()
          .areNotDeclaredIn(ConfigurationText.class) // The parser's errors differ only in text.
          .should(
              ArchCondition.from(
                  DescribedPredicate.describe(
                      "not search the message of an exception",
                      (JavaMethod method) -> !searchesMessage(method))))
          .because(
              "rewording a message must not change what the code does: give the failure a type");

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
  static final ArchRule onlyGossipAndTheWiringUsePekkoCluster =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "..node.network.gossip..", "..node.network.pekko..", "..node.wiring..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko.cluster..")
          .because("gossip may suspect, and nothing else: no decision counts its members (S1, S3)");

  @ArchTest
  static void sensorsAndActuatorsDoNotDependOnEachOther(JavaClasses classes) {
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
  static final ArchRule noDecisionUsesTheWallClock =
      noClasses()
          .that()
          .resideOutsideOfPackages(
              "dev.regent.node.certificates..", // Certificates have a validity period.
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
          .and()
          .doNotHaveFullyQualifiedName(
              "dev.regent.node.postgres.directory.SwitchoverMark") // Its hour spans reboots.
          .should()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .callMethod(Instant.class, "now")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(Clock.class, Date.class, OffsetDateTime.class, ZonedDateTime.class)
          .because("it may be stepped by an hour, and no lease may notice");

  @ArchTest
  static final ArchRule decidingCodeDoesNotDependOnObservation =
      noClasses()
          .that()
          .resideInAnyPackage(
              "..node.consensus.coordinator..",
              "..node.consensus.witness..",
              "..node.consensus.heartbeat..",
              "..node.fencing..",
              "..node.instance.actors..")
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
          .that(are(not(ADD_ONS)))
          .and()
          .doNotBelongToAnyOf(Main.class)
          .should()
          .dependOnClassesThat(ADD_ONS)
          .because("a member can then be read and changed without knowing any optional feature");

  @ArchTest
  static final ArchRule addOnsDoNotKnowOneAnother =
      slices()
          .matching("dev.regent.node.addon.(*)..")
          .should()
          .notDependOnEachOther()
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
  static final ArchRule theNodeDoesNotDependOnTheWriter =
      noClasses()
          .should()
          .dependOnClassesThat()
          .resideInAPackage("dev.regent.writer..")
          .because("the writer must judge the cluster as any client would");
}
