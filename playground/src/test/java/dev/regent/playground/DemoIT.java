package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.machine.Signals;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** The command {@code regent demo} itself, as its user starts and ends it. */
@DisabledIfSystemProperty(named = "regent.playground", matches = "false")
@NeedsPostgres
@Area("reconfiguration")
final class DemoIT {
  private static final Duration TIMEOUT = Duration.ofMinutes(10);

  private Path temporary = Path.of("");

  @BeforeEach
  void makeFolder() throws IOException {
    temporary = Files.createTempDirectory("regent-test");
    // When root runs the demo, its members run as another user.
    Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString("rwx--x--x"));
  }

  @AfterEach
  void cleans() throws Exception {
    assertThat(ended(demo("clean", "--clean"))).isZero();
    assertThat(processes()).isEmpty();
  }

  @Test
  void aKeptClusterSurvivesCtrlCInASecondDemo() throws Exception {
    Process kept = demo("kept", "--keep", "--json", "--commit", "off", "--fault", "stop");
    assertThat(ended(kept)).as(output("kept")).isZero();
    assertThat(output("kept")).contains("\"lost\" : 0");
    List<ProcessHandle> clusters = processes();
    assertThat(clusters).isNotEmpty();

    Process second = demo("second");
    awaitSaid("second", "accepting client connections");
    assertThat(processes()).hasSizeGreaterThan(clusters.size());
    Signals.send("INT", second.pid());

    assertThat(ended(second)).as(output("second")).isEqualTo(130);
    assertThat(processes()).as(logs()).containsExactlyInAnyOrderElementsOf(clusters);
  }

  /** Returns the logs of both demos' members, which show why a process is missing. */
  private String logs() throws IOException {
    StringBuilder all = new StringBuilder();
    try (Stream<Path> files = Files.walk(temporary, 3)) {
      for (Path log : files.filter(file -> file.toString().endsWith(".log")).sorted().toList()) {
        all.append(log).append('\n').append(Files.readString(log)).append('\n');
      }
    }
    return all.toString();
  }

  private Process demo(String name, String... arguments) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of(
                "env", // Shells start background jobs with Ctrl-C ignored.
                "--default-signal=INT",
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Dplayground.checkout=" + Path.of("..").toRealPath(),
                "-cp",
                System.getProperty("java.class.path"),
                Main.class.getName()));
    command.addAll(List.of(arguments));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectOutput(temporary.resolve(name).toFile());
    builder.environment().put("TMPDIR", temporary.toString());
    return builder.start();
  }

  private static int ended(Process demo) throws InterruptedException {
    assertThat(demo.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    return demo.exitValue();
  }

  private String output(String name) throws IOException {
    return Files.readString(temporary.resolve(name));
  }

  private void awaitSaid(String name, String words) throws IOException {
    new Await().until(words, TIMEOUT, () -> output(name), text -> text.contains(words));
  }

  /** Members, guards and servers that name this test's folder. */
  private List<ProcessHandle> processes() {
    String inside = temporary + "/regent-demo-";
    return ProcessHandle.allProcesses()
        .filter(
            process ->
                process.info().arguments().map(List::of).orElse(List.of()).stream()
                    .anyMatch(word -> word.contains(inside)))
        .toList();
  }
}
