package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import dev.regent.testing.Area;
import dev.regent.testing.AreaFilter;
import dev.regent.testing.Timed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.TestIdentifier;
import org.junit.platform.launcher.TestPlan;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Each test runs in exactly one area. */
class AreasTest {
  @Test
  void aMethodsAreaOverridesThatOfItsClass() {
    List<String> verify = testsOf(PartitionIT.class, Area.VERIFY);
    List<String> rest = testsOf(PartitionIT.class, "failover");

    assertThat(verify).singleElement().asString().startsWith("anIsolatedPrimary");
    assertThat(Stream.concat(verify.stream(), rest.stream()))
        .containsExactlyInAnyOrderElementsOf(testsOf(PartitionIT.class, "any"));
  }

  @Test
  void aTimedTestAlsoRunsInTheBenchmark() {
    assertThat(testsOf(PartitionIT.class, Timed.AREA))
        .isEqualTo(testsOf(PartitionIT.class, Area.VERIFY));
  }

  @Test
  void aClassWithoutAnAreaBelongsToTheDefaultArea() {
    assertThat(testsOf(ShellTest.class, Area.VERIFY)).isNotEmpty();
    assertThat(testsOf(ShellTest.class, "failover")).isEmpty();
  }

  @Test
  void anUnknownAreaIsRejected() {
    assertThatThrownBy(() -> new AreaFilter("fail-over")).hasMessageContaining("no area fail-over");
  }

  /** The core does not compile these folders, so the filter cannot check their classes. */
  @ParameterizedTest
  @ValueSource(strings = {"src/machines/java", "src/browser/java"})
  void everyClassOutsideTheDefaultAreasSourcesHasAListedArea(Path folder) throws IOException {
    try (Stream<Path> files = Files.walk(folder)) {
      assertThat(files.filter(file -> file.toString().endsWith("IT.java")))
          .isNotEmpty()
          .allSatisfy(
              file -> {
                String area =
                    Files.readString(file).replaceFirst("(?s).*\n@Area\\(\"([\\w-]+)\".*", "$1");
                assertThat(Path.of("../src/test/areas")).content().contains("\n" + area + " ");
              });
    }
  }

  private static List<String> testsOf(Class<?> type, String area) {
    TestPlan plan =
        LauncherFactory.create(
                LauncherConfig.builder().enablePostDiscoveryFilterAutoRegistration(false).build())
            .discover(
                LauncherDiscoveryRequestBuilder.request()
                    .selectors(selectClass(type))
                    .filters(new AreaFilter(area))
                    .build());
    return plan.getRoots().stream()
        .flatMap(root -> plan.getDescendants(root).stream())
        .filter(TestIdentifier::isTest)
        .map(TestIdentifier::getDisplayName)
        .toList();
  }
}
