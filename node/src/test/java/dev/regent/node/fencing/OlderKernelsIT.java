package dev.regent.node.fencing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.testing.Area;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs the fence's tests in a virtual machine with a kernel of Debian, and this machine's nft. */
@Area("kernels")
class OlderKernelsIT {
  private static final Path TOP = Path.of("..").toAbsolutePath().normalize();
  private static final List<Class<?>> CASES =
      List.of(
          NftablesFenceIT.class, MemberMarksIT.class, FirewallReloadIT.class, SessionHoldIT.class);

  @ParameterizedTest(name = "Linux {1}")
  @CsvSource({"bullseye, 5.10"})
  @Timeout(value = 1, unit = TimeUnit.HOURS)
  void theFenceWorks(String suite, String version) throws Exception {
    Path kernel = TOP.resolve("target/tools/guests").resolve(suite);
    assumeTrue(Files.isDirectory(kernel), "SKIPPED: ./regent test kernels downloads the kernel");
    String java = System.getProperty("java.home", "");
    String classes = System.getProperty("java.class.path", "");
    List<String> command =
        new ArrayList<>(
            List.of(
                TOP.resolve(".ci/guest").toString(),
                kernel.toString(),
                directories(java + File.pathSeparator + classes),
                java + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Djunit.jupiter.execution.parallel.enabled=false",
                "-cp",
                classes,
                "org.junit.platform.console.ConsoleLauncher",
                "execute",
                "--include-engine=junit-jupiter",
                "--disable-ansi-colors",
                "--details=testfeed",
                "--fail-if-no-tests"));
    CASES.forEach(each -> command.add("--select-class=" + each.getName()));
    Path log = Path.of("target", "linux-" + version + ".log");

    Process guest =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()).start();
    try {
      assertThat(guest.waitFor()).as("the status of the tests in %s", log).isZero();
    } finally {
      guest.descendants().forEach(ProcessHandle::destroy);
    }

    assertThat(log).content().contains(version + ".0-", " 0 tests aborted");
  }

  /**
   * Returns the directories that contain these files: the checkout, Maven's repository and Java.
   */
  private static String directories(String files) {
    return Stream.concat(
            Stream.of(TOP.toString()),
            Stream.of(files.split(File.pathSeparator, -1))
                .filter(file -> file.startsWith("/") && !file.startsWith("/usr/"))
                .filter(file -> !Path.of(file).startsWith(TOP))
                .map(file -> file.replaceFirst("(?<=/repository)/.*|/[^/]*\\.jar$", "")))
        .distinct()
        .collect(Collectors.joining(":"));
  }
}
