package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExtensionFilesTest {
  private static final Map<String, List<String>> USED =
      new TreeMap<>(Map.of("plpgsql", List.of("app", "shop"), "postgis", List.of("shop")));

  private static List<Finding> findings(String... installed) throws Exception {
    List<List<String>> rows = List.of(installed).stream().map(List::of).toList();
    return new ExtensionFiles(query -> CompletableFuture.completedFuture(rows), () -> USED)
        .findings();
  }

  @Test
  void anExtensionThatIsUsedButNotInstalledIsReported() throws Exception {
    assertThat(findings("plpgsql"))
        .singleElement()
        .asString()
        .contains("not installed here: postgis (shop)");
    assertThat(findings("plpgsql", "postgis")).isEmpty();
    assertThat(findings()).as("PostgreSQL did not answer").isEmpty();
  }
}
