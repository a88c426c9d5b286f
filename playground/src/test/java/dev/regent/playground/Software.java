package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** The third-party applications of the compatibility tests, and how to run their scripts. */
enum Software {
  DJANGO("django_app.py"),
  ASYNCPG("asyncpg_app.py"),
  POSTGRES_JS("postgres-js.cjs"),
  PG_DUMP("dump-restore"),
  GITEA("gitea_app.py"),
  GRAPHILE_WORKER("job-queue.cjs"),
  FLYWAY("FlywayApp.java"),
  DEBEZIUM("DebeziumApp.java");

  static final Path INSTALLED = Path.of("../target/applications").toAbsolutePath().normalize();
  static final String PYTHON = INSTALLED.resolve("python/bin/python").toString();

  private static final Path SCRIPTS = Path.of("src/test/applications");
  private static final int TOOL_MISSING = 77;

  private final String script;

  Software(String script) {
    this.script = script;
  }

  /**
   * Installs the applications from their registries, or skips the test if this machine cannot.
   *
   * @param which {@code light} or {@code all}
   */
  static void install(String which) throws IOException, InterruptedException {
    Process process =
        new ProcessBuilder(SCRIPTS.resolve("install").toString(), which)
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assumeTrue(process.waitFor() != TOOL_MISSING, output.strip());
    assertThat(process.exitValue()).as(output).isZero();
  }

  String id() {
    return name().toLowerCase(Locale.ROOT);
  }

  void copyScriptTo(Path home) throws IOException {
    Files.copy(SCRIPTS.resolve(script), home.resolve(script));
  }

  List<String> command() {
    return switch (this) {
      case DJANGO, ASYNCPG, GITEA -> List.of(PYTHON, script);
      case PG_DUMP -> List.of("bash", script);
      case GRAPHILE_WORKER, POSTGRES_JS ->
          List.of(INSTALLED.resolve("node/bin/node").toString(), script);
      case FLYWAY, DEBEZIUM ->
          List.of(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(),
              "-XX:TieredStopAtLevel=1",
              "-XX:+UseSerialGC",
              "-cp",
              INSTALLED.resolve("java").resolve(id()) + "/*",
              script);
    };
  }

  Map<String, String> environment(Path postgresPrograms) {
    return Map.of(
        "PATH",
        "%s:%s:/usr/bin:/bin".formatted(postgresPrograms, INSTALLED.resolve("gitea/bin")),
        "NODE_PATH",
        INSTALLED.resolve("node/node_modules").toString(),
        "REDGATE_DISABLE_TELEMETRY",
        "true");
  }
}
