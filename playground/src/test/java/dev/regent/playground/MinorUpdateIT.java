package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** PostgreSQL's programs are replaced under running servers, as an unattended upgrade does. */
@OnPlayground(patient = true, started = false)
@Area("reconfiguration")
final class MinorUpdateIT {
  private static final List<String> SHARED = List.of("lib", "share");

  @TempDir Path folder;

  @Test
  void aForgottenRestartIsReportedAndPending() throws Exception {
    assumeTrue(Files.exists(ProcessCluster.OLDER), "SKIPPED: needs PostgreSQL 17");
    Path programs = copyInstallation();
    try (ProcessCluster cluster =
        ProcessCluster.open(getClass().getAnnotation(OnPlayground.class), programs)) {
      cluster.processes().start();
      Member primary = cluster.primary();
      Operator operator = new Operator(cluster.processes(), "arbiter");
      String running = cluster.sql(primary, "show server_version");
      String installed = "17." + "9".repeat(running.length() - 3);
      assertThat(outdated(operator)).isEmpty();

      replaceVersion(programs.resolve("postgres"), running, installed);

      assertThat(outdated(operator).toString())
          .contains(
              "pg-1",
              "pg-2",
              "PostgreSQL %s is running, but %s is installed".formatted(running, installed));
      assertThat(operator.exec("restart", "--pending", "--json").json().path("restarted"))
          .hasSize(2);
      assertThat(cluster.sql(cluster.primary(), "show server_version")).isEqualTo(installed);
      assertThat(outdated(operator)).isEmpty();
      assertThat(operator.exec("restart", "--pending", "--json").json().path("restarted"))
          .isEmpty();
    } finally {
      for (String link : SHARED) { // JUnit would warn about them.
        Files.delete(folder.resolve(link));
      }
    }
  }

  private static List<JsonNode> outdated(Operator operator) throws Exception {
    return operator
        .exec("doctor", "--json")
        .json()
        .path("findings")
        .valueStream()
        .filter(finding -> finding.path("code").asText().equals("POSTGRES_OUTDATED"))
        .toList();
  }

  private Path copyInstallation() throws IOException {
    Path programs = Files.createDirectory(folder.resolve("bin"));
    for (Path each : List.of(folder, programs)) {
      Files.setPosixFilePermissions(each, PosixFilePermissions.fromString("rwxr-xr-x"));
    }
    for (String shared : SHARED) {
      Files.createSymbolicLink(folder.resolve(shared), ProcessCluster.OLDER.resolveSibling(shared));
    }
    try (Stream<Path> files = Files.list(ProcessCluster.OLDER)) {
      for (Path file : files.toList()) {
        if (file.toFile().getName().matches("postgres|initdb|psql|pg_.*")) {
          Files.copy(file, programs.resolve(file.getFileName()));
        }
      }
    }
    return programs;
  }

  /** Stands for another minor release. Like a package manager, this replaces the file. */
  private static void replaceVersion(Path program, String from, String to) throws IOException {
    String text =
        Files.readString(program, StandardCharsets.ISO_8859_1)
            .replace(from + "\0", to + "\0")
            .replace(") " + from, ") " + to);
    Path next =
        Files.writeString(
            program.resolveSibling("postgres.new"), text, StandardCharsets.ISO_8859_1);
    Files.setPosixFilePermissions(next, Files.getPosixFilePermissions(program));
    Files.move(next, program, StandardCopyOption.ATOMIC_MOVE);
  }
}
