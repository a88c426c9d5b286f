package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.startupcheck.OneShotStartupCheckStrategy;
import org.testcontainers.utility.DockerImageName;

/** Tests the image alone, with containers that run one command and exit. */
@OnContainers
@Area("clients")
final class ImageIT {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Duration BUILD = Duration.ofMinutes(5);
  private static final String OWN = "regent-test-own:latest";
  private static final Pattern RECIPE = Pattern.compile("(?s)```dockerfile\n(.*?)```");

  private static final String EXTENSIONS =
      """
      initdb -D /tmp/data --locale=de_DE.UTF-8 >/dev/null
      pg_ctl -D /tmp/data -w -l /tmp/log -o '-k /tmp -c shared_preload_libraries=pg_cron' start >/dev/null
      psql -h /tmp -XAtq postgres -c 'create extension vector' -c 'create extension pg_cron' \
        -c "select '[1,2]'::vector, count(*), upper('ä') from cron.job"
      pg_ctl -D /tmp/data -m immediate stop >/dev/null
      """;

  @Test
  void commandLineExplainsItself(ContainerCluster cluster) {
    assertThat(says(cluster, "regent", "--help")).contains("node", "status", "url");
  }

  @Test
  @Area(Area.VERIFY)
  void labelAndCommandLineShowTheVersion(ContainerCluster cluster) {
    String label =
        Program.docker(
            "image",
            "inspect",
            "--format={{index .Config.Labels \"org.opencontainers.image.version\"}}",
            cluster.image());

    assertThat(label).matches("\\d+\\.\\d+\\.\\d+(-SNAPSHOT)?");
    assertThat(says(cluster, "regent", "--version").strip()).endsWith(" " + label);
  }

  @Test
  void aShellCompletesItsCommands(ContainerCluster cluster) {
    assertThat(says(cluster, "bash", "-ic", "complete -p regent")).contains("_complete_regent");
  }

  @Test
  @Area(Area.VERIFY)
  void nothingRunsAsRoot(ContainerCluster cluster) {
    assertThat(says(cluster, "id", "-un").strip()).isEqualTo("postgres");
  }

  @Test
  void theBillsOfMaterialsNameEachLibrary(ContainerCluster cluster) {
    String bills = says(cluster, "sh", "-c", "cat /usr/lib/regent/*.sbom.json");
    assertThat(says(cluster, "ls", "/usr/lib/regent/lib").lines())
        .isNotEmpty()
        .allSatisfy(
            jar ->
                assertThat(bills)
                    .contains(jar.replaceFirst("^(.+?)-(\\d[^-]*).*\\.jar$", "$1@$2")));
  }

  /** Follows the manual to add a preloaded extension, an extension with a library, and a locale. */
  @Test
  void aCustomImageHasExtensionsAndLocales(ContainerCluster cluster) throws IOException {
    Matcher recipe =
        RECIPE.matcher(Files.readString(Path.of("../docs/administration/extensions.md")));
    assertThat(recipe.find()).isTrue();
    Path file = Output.file("own", "Dockerfile");
    Files.writeString(file, recipe.group(1).replace("regent:latest", cluster.image()));
    Program.build(BUILD, file, OWN);

    assertThat(says(OWN, "sh", "-ec", EXTENSIONS)).contains("[1,2]|0|Ä");
  }

  private static String says(ContainerCluster cluster, String... command) {
    return says(cluster.image(), command);
  }

  /** Nothing is pulled: starting the shared cluster has built the image. */
  private static String says(String image, String... command) {
    try (GenericContainer<?> container = new GenericContainer<>(DockerImageName.parse(image))) {
      container
          .withImagePullPolicy(name -> false)
          .withCommand(command)
          .withStartupCheckStrategy(new OneShotStartupCheckStrategy().withTimeout(LIMIT))
          .start();
      return container.getLogs();
    }
  }
}
