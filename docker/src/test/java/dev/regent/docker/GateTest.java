package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@code ./regent test} in a scratch repository, whose areas run the variable BEHAVIOR. */
final class GateTest {
  private static final String CHECKOUT =
      """
      git init --quiet --initial-branch=main checkout
      cd checkout
      mkdir -p .ci .mvn machines docs src/test node/src/{main/fencing,test/java/{a,b}} {core,protocol}/src/main
      for file in regent .gitattributes .gitignore .ci/areas .mvn/jdk.sh machines/release src/test/{run,areas.sh,results.sh}; do
        cp "$ORIGINAL/$file" $file
      done
      grep '^#' "$ORIGINAL/src/test/results" >src/test/results
      printf '%s | %s | 1 | | tests\\n' backup gate failover gate random-faults soak >src/test/areas
      echo 'require() { [ -z "${UNMET-}" ]; }' >.ci/requirements.sh
      for area in backup failover random-faults; do
        echo "area_$area() { echo ran $area; eval \\"\\${BEHAVIOR-}\\"; }" >>src/test/commands.sh
      done
      printf '%s\\n' '@Area("backup")' 'new Drill()' >node/src/test/java/a/BackupIT.java
      printf '%s\\n' '@Area("failover")' '// Drill' 'new Disk()' >node/src/test/java/a/FailoverIT.java
      printf '%s\\n' 'import b.Disk;' 'read("small.yml")' >node/src/test/java/a/Drill.java
      touch node/src/test/java/b/Disk.java node/src/test/small.yml
      touch node/src/main/Main.java docs/page.md
      commit
      """;

  private static final String SAFETY_AREAS =
      """
      for area in verify simulation; do
        echo "$area | gate | 1 | | tests" >>src/test/areas
        echo "area_$area() { :; }" >>src/test/commands.sh
      done
      commit
      """;

  /** The tests must not depend on the user's git configuration, on CI, or on a JDK. */
  private static final String PRELUDE =
      """
      exec 2>&1
      unset CI JAVA_HOME "${!GIT_@}"
      export HOME=$SCRATCH XDG_CONFIG_HOME=$SCRATCH GIT_CONFIG_NOSYSTEM=1
      export GIT_{AUTHOR,COMMITTER}_NAME=Test GIT_{AUTHOR,COMMITTER}_EMAIL=test@example.com
      commit() { git add --all && git commit --quiet --message=Change; }
      cd "$SCRATCH"
      [ ! -d checkout ] || cd checkout
      """;

  @TempDir Path scratch;

  @BeforeEach
  void createCheckout() {
    shell(0, CHECKOUT);
  }

  @Test
  void theGateRunsOnlyTheMissingAreasAndThenCounts() throws IOException {
    assertThat(status(1)).containsPattern("backup .* has not run").contains(": backup failover");
    shell(0, "./regent test backup");

    assertThat(shell(0, "./regent test --gate"))
        .contains("ran failover", "The gate is complete.")
        .doesNotContain("ran backup", "ran random-faults");

    String commit = shell(0, "git rev-parse --short=12 HEAD").strip();
    assertThat(results())
        .hasSize(2)
        .allMatch(line -> line.matches("\\w+ +%s passed +0:\\d\\d \\S+Z - +-".formatted(commit)));
    assertThat(shell(0, "commit; ./regent test --all"))
        .contains("ran random-faults")
        .doesNotContain("ran backup");
  }

  @Test
  void aFailureReplacesAPassAndMakesTheReleaseRefuse() {
    shell(0, "./regent test --gate");

    shell(1, "BEHAVIOR=false ./regent test backup");

    assertThat(status(1)).containsPattern("backup .* FAILED");
    assertThat(shell(2, "commit; machines/release")).contains("FAILED", "no release was built");
  }

  @Test
  void theGateContinuesAfterAFailure() throws IOException {
    assertThat(shell(1, "BEHAVIOR=false ./regent test --gate"))
        .contains("did not pass: backup failover");
    assertThat(results()).hasSize(2).allMatch(line -> line.contains(" failed "));
  }

  @Test
  void aPassAfterAFailureIsMarkedUntilCodeOrTestsChange() {
    shell(1, "BEHAVIOR=false ./regent test backup");

    assertThat(shell(0, "echo more >>docs/page.md; commit; ./regent test --gate"))
        .containsPattern("backup .* counts; FLAKY");
    assertThat(shell(0, "./regent test backup; ./regent test --status")).contains("FLAKY");

    shell(0, "echo fix >>node/src/main/Main.java; commit; ./regent test backup");
    assertThat(status(0)).doesNotContain("FLAKY");
  }

  @ParameterizedTest
  @CsvSource({
    "seq 300 >>node/src/main/Main.java; commit, 0, 300  counts, 300  counts",
    "seq 301 >>node/src/main/Main.java; commit, 1, 301  outdated, 301  outdated",
    "seq 301 >>node/src/main/Main.java, 1, 301  outdated, 301  outdated",
    "seq 301 >node/src/main/Untracked.java, 1, 301  outdated, 301  outdated",
    "seq 301 >>node/src/test/java/a/BackupIT.java; commit, 1, 301  outdated, 0  counts",
    "seq 301 >>node/src/test/java/a/Drill.java; commit, 1, 301  outdated, 0  counts",
    "seq 301 >>node/src/test/java/b/Disk.java; commit, 1, 301  outdated, 0  counts",
    "seq 301 >>node/src/test/small.yml; commit, 1, 301  outdated, 0  counts",
    "seq 301 >>docs/page.md; commit, 0, 0  counts, 0  counts"
  })
  void changedLinesOfShippedCodeAndOfItsOwnTestsAndFixturesOutdateAnArea(
      String change, int status, String backup, String failover) {
    shell(0, "./regent test --gate; " + change);

    assertThat(status(status))
        .containsPattern("backup .* " + backup)
        .containsPattern("failover .* " + failover);
  }

  @ParameterizedTest
  @CsvSource({
    "core/src/main/Voter.java, 1, outdated",
    "protocol/src/main/Epoch.java, 1, outdated",
    "node/src/main/fencing/Fence.java, 1, outdated",
    "core/README.md, 0, counts",
    "node/src/main/Main.java, 0, counts"
  })
  void oneLineOfTheSafetyRulesOutdatesVerifyAndSimulation(String file, int status, String state) {
    shell(0, SAFETY_AREAS + "./regent test --gate; echo change >>" + file);

    assertThat(status(status))
        .containsPattern("\nverify .* " + state)
        .containsPattern("\nsimulation .* " + state)
        .containsPattern("\nbackup .* counts");
  }

  @Test
  void severalAreasRunInTurnAndEachKeepsOneLine() throws IOException {
    assertThat(shell(1, "BEHAVIOR='[ $area = failover ]' ./regent test backup failover"))
        .contains("backup failed", "failover passed");

    shell(0, "./regent test failover backup");

    String commit = shell(0, "git rev-parse --short=12 HEAD").strip();
    assertThat(results())
        .satisfiesExactly(
            backup -> assertThat(backup).matches("backup .* passed .* " + commit),
            failover -> assertThat(failover).matches("failover .* passed .* -"));
    assertThat(shell(2, "./regent test backup misspelled"))
        .contains("there is no area misspelled")
        .doesNotContain("ran backup");
  }

  @ParameterizedTest
  @CsvSource({
    "docs/page.md, verify lint",
    "README.md, verify lint",
    "node/src/main/Main.java, backup failover verify simulation"
  })
  void aPullRequestForTheManualSkipsTheLongAreas(String file, String areas) {
    shell(0, SAFETY_AREAS + "echo change | tee -a docs/page.md >>%s; commit".formatted(file));

    assertThat(shell(0, ".ci/areas gate HEAD^ | xargs").strip()).isEqualTo(areas);
    assertThat(shell(0, ".ci/areas gate")).contains("backup");
  }

  @ParameterizedTest
  @CsvSource({
    "echo >>docs/page.md; ./regent test backup, 0, has uncommitted changes",
    "touch new; ./regent test backup, 0, has uncommitted changes",
    "touch new; ./regent test --gate, 2, cannot record its results",
    "./regent test backup -Dtest=One, 0, an option can leave tests out",
    "CI=true ./regent test backup, 0, CI is set",
    "BEHAVIOR='touch new' ./regent test backup, 0, changed during the run",
    "BEHAVIOR='echo 0:01 1 test skipped: no Docker' ./regent test backup, 1, were skipped",
    "UNMET=yes ./regent test backup, 3, a requirement is missing",
    "rm -rf .git; ./regent test backup, 0, not a git checkout"
  })
  void aRunThatSaysNothingAboutACommitIsNotRecorded(String command, int status, String message)
      throws IOException {
    assertThat(shell(status, command)).contains(message);
    assertThat(results()).isEmpty();
  }

  @Test
  void anInterruptedGateEndsItsTestsAndKeepsItsEarlierResults() throws IOException {
    String interrupted =
        """
        mkfifo ../started
        BEHAVIOR='[ $area = backup ] || bash -c "echo \\$\\$ >../started; exec sleep 600"' ./regent test --gate &
        read -r test <../started
        kill -TERM $!
        wait $! || echo status $?
        ! kill -0 $test""";

    assertThat(shell(0, interrupted)).contains("failover was interrupted", "status 130");

    assertThat(results()).singleElement().asString().startsWith("backup ");
    assertThat(shell(0, "./regent test --gate")).doesNotContain("ran backup");
  }

  @Test
  void aSearchGetsANewSeedAndRecordsIt() throws IOException {
    String search = "BEHAVIOR='echo got $seed $minutes' ./regent test random-faults";

    String output = shell(1, search.replace("minutes", "minutes; false") + " --minutes 7");
    String failedSeed = results().getFirst().split(" +", -1)[5];
    shell(0, search);

    String[] columns = results().getFirst().split(" +", -1);
    assertThat(output).contains("got %s 7".formatted(failedSeed));
    assertThat(columns[5]).isNotEqualTo(failedSeed);
    assertThat(columns[6]).isEqualTo(columns[1] + "/" + failedSeed);
    assertThat(shell(0, search + " --seed 42")).contains("got 42 1");
    assertThat(shell(2, search + " --seed x")).contains("needs a positive number");
    assertThat(shell(2, "./regent test backup --seed 1")).contains("only for the areas");
  }

  @Test
  void aPassOnAnotherBranchOrAnUnknownCommitDoesNotCount() {
    shell(0, "./regent test --gate; git commit --quiet --amend --all --message=Rewritten");
    assertThat(status(1)).contains("not an ancestor");

    shell(0, "git reflog expire --expire=now --all; git gc --quiet --prune=now");
    assertThat(status(1)).contains("unknown commit").doesNotContain("shallow");
  }

  @Test
  void aShallowCloneAndAnArchiveExplainWhyNothingCounts() {
    shell(0, "./regent test --gate; commit");

    assertThat(
            shell(1, "git clone -q --depth=1 file://$PWD ../clone; ../clone/regent test --status"))
        .contains("git fetch --unshallow");
    assertThat(shell(1, "git archive --prefix=inner/ HEAD | tar -x; inner/regent test --status"))
        .contains("cannot be compared without git");
  }

  @Test
  void aMergeKeepsTheResultsOfBothBranchesUntilTheNextRun() throws IOException {
    shell(
        0,
        """
        git branch other
        ./regent test --gate; commit
        git switch --quiet other
        echo "backup $(git rev-parse --short=12 HEAD) failed 0:01 2001-01-01T00:00:00Z - -" >>src/test/results; commit
        git switch --quiet main
        git merge --quiet --no-edit other
        tail -n 1 src/test/results | grep failed""");

    assertThat(status(0)).containsPattern("backup .* counts; FLAKY");
    assertThat(shell(0, "./regent test backup; ./regent test --status")).contains("FLAKY");
    assertThat(results()).hasSize(2);
  }

  @Test
  void carriageReturnsAreIgnoredButADamagedLineKeepsTheGateIncomplete() throws IOException {
    shell(0, "./regent test --gate; sed -i 's/$/\\r/' src/test/results; ./regent test --status");

    shell(0, "printf 'backup 0123' >>src/test/results; ./regent test failover");

    assertThat(status(1)).contains("are damaged: 6.");
    assertThat(results()).hasSize(3).endsWith("backup 0123");
  }

  private String status(int expected) {
    return shell(expected, "./regent test --status");
  }

  private List<String> results() throws IOException {
    return Files.readAllLines(scratch.resolve("checkout/src/test/results")).stream()
        .filter(line -> !line.startsWith("#"))
        .toList();
  }

  private String shell(int status, String script) {
    Program.Result result =
        Program.run(
            List.of("bash", "-ec", PRELUDE + script),
            Map.of(
                "SCRATCH",
                scratch.toString(),
                "ORIGINAL",
                Path.of("..").toAbsolutePath().toString()),
            "",
            Duration.ofMinutes(2));
    assertThat(result.status()).as("%s%n%s", script, result.output()).isEqualTo(status);
    return result.output();
  }
}
