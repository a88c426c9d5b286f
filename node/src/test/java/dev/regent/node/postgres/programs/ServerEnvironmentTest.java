package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.process.FileCommand;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerEnvironmentTest {
  @Test
  void backupToolsGetTheirVariablesButNotRegentsOrThoseOfLibpq() {
    List<String> passed =
        List.of("TZ", "AWS_SECRET_ACCESS_KEY", "WALG_S3_PREFIX", "PGBACKREST_STANZA", "PGDATA");
    List<String> withheld =
        List.of(
            "REGENT_JAVA_OPTIONS",
            "POSTGRES_PASSWORD",
            "PGPASSWORD",
            "PGHOSTADDR",
            "NOTIFY_SOCKET");
    Map<String, String> environment = new HashMap<>();
    passed.forEach(name -> environment.put(name, "value"));
    withheld.forEach(name -> environment.put(name, "value"));

    ServerEnvironment.adjust(environment);

    assertThat(environment.remove("LC_ALL")).isEqualTo("C");
    assertThat(environment).containsOnlyKeys(passed);
    assertThat(environment.values()).containsOnly("value");
  }

  @Test
  void homeIsPassedOnOnlyIfItIsAccessible(@TempDir Path folder) {
    Map<String, String> own = new HashMap<>(Map.of("HOME", folder.toString()));
    Map<String, String> foreign = new HashMap<>(Map.of("HOME", folder.resolve("gone").toString()));

    ServerEnvironment.adjust(own);
    ServerEnvironment.adjust(foreign);

    assertThat(own).containsEntry("HOME", folder.toString());
    assertThat(foreign).doesNotContainKey("HOME");
  }

  @Test
  void archiveCommandInheritsTheEnvironment(@TempDir Path folder) throws Exception {
    Map<String, String> expected = new HashMap<>(System.getenv());
    ServerEnvironment.adjust(expected);
    // The shell manages OLDPWD itself, and drops variables with unusual names.
    expected.keySet().removeIf(name -> !name.matches("[A-Za-z]\\w*") || name.equals("OLDPWD"));
    Path output = folder.resolve("output");

    new FileCommand(new Commands(folder), folder, "env | grep -Eo '^[A-Za-z0-9_]+' >%p")
        .run(Duration.ofMinutes(1), output, "");

    assertThat(Files.readAllLines(output)).containsAll(expected.keySet());
  }
}
