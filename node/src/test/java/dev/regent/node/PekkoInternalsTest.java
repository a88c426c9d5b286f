package dev.regent.node;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Set;

/**
 * Confines Pekko's internal API to one package, whose classes docs/architecture/pekko-internals.md
 * lists. The Java compiler does not see Scala's {@code private[pekko]}, so this test lists the
 * public API instead: any other Pekko class counts as internal until it has been checked and added
 * here.
 */
@AnalyzeClasses(packages = "dev.regent.node", importOptions = ImportOption.DoNotIncludeTests.class)
class PekkoInternalsTest {
  private static final String PEKKO = "org.apache.pekko.";

  private static final DescribedPredicate<JavaClass> PUBLIC_PACKAGES =
      resideInAnyPackage(
          "org.apache.pekko",
          "..javadsl..",
          "..japi..",
          "..actor.setup",
          "..actor.typed",
          "..actor.typed.eventstream",
          "..cluster.typed",
          "..pekko.serialization",
          "..pekko.stream");

  /** Public classes in packages that also contain internal ones. */
  private static final Set<String> PUBLIC_CLASSES =
      Set.of(
          "actor.AbstractScheduler",
          "actor.ActorRef",
          "actor.ActorSelection",
          "actor.ActorSystem",
          "actor.Address",
          "actor.BootstrapSetup",
          "actor.Cancellable",
          "actor.ClassicActorSystemProvider",
          "actor.CoordinatedShutdown",
          "actor.ExtendedActorSystem",
          "actor.PoisonPill",
          "actor.Scheduler",
          "actor.SchedulerException",
          "cluster.Cluster",
          "cluster.ClusterEvent$ClusterDomainEvent",
          "cluster.ClusterEvent$MemberEvent",
          "cluster.Member",
          "cluster.MemberStatus",
          "cluster.UniqueAddress",
          "dispatch.Dispatchers",
          "event.LoggingAdapter",
          "remote.RemoteTransportException",
          "remote.artery.ThisActorSystemQuarantinedEvent",
          "remote.artery.tcp.SSLEngineProvider",
          "remote.artery.tcp.SSLEngineProviderSetup",
          "util.ByteString");

  @ArchTest
  static final ArchRule onlyOnePackageUsesPekkosInternals =
      noClasses()
          .that()
          .resideOutsideOfPackage("dev.regent.node.network.pekko")
          .should()
          .dependOnClassesThat(
              resideInAPackage(PEKKO + ".").and(not(PUBLIC_PACKAGES)).and(not(listedAsPublic())))
          .because("Pekko may change its internal API even in a patch release");

  /** Matches the listed classes and the classes nested in them. */
  private static DescribedPredicate<JavaClass> listedAsPublic() {
    return DescribedPredicate.describe(
        "listed in PekkoInternalsTest",
        type -> {
          String name = type.getBaseComponentType().getName().replace(PEKKO, "");
          return PUBLIC_CLASSES.contains(name)
              || PUBLIC_CLASSES.contains(name.replaceFirst("\\$.*", ""));
        });
  }
}
