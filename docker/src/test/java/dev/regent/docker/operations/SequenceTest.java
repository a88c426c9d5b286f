package dev.regent.docker.operations;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class SequenceTest {
  private static final Path OFFERED = Path.of("../node/src/test/resources/golden/offered.txt");
  private static final List<Operation> ALL = List.of(Operation.values());

  /** The commands that no operation declares, each with the reason. */
  private static final Map<String, String> EXEMPT =
      Map.ofEntries(
          Map.entry("node", "runs throughout"),
          Map.entry("pooler", "runs throughout"),
          Map.entry("proxy", "runs throughout"),
          Map.entry("doctor", "runs after every step"),
          Map.entry("certificates", "CERTIFICATES runs it through the Compose service"),
          Map.entry("failover", "MachineOperation runs it"),
          Map.entry("help", "does not use the cluster"),
          Map.entry("generate-completion", "does not use the cluster"),
          Map.entry("watch", "repeats the status on a terminal"),
          Map.entry("setup", "MachineOperation runs it"),
          Map.entry("readdress", "MachineOperation uses host names instead; see RoutineCases"),
          Map.entry("adopt", "needs a database that Regent did not create; see AdoptIT"),
          Map.entry("arbiter", "MachineOperation runs it"));

  @Test
  void everyCommandIsUsedOrExempt() throws IOException {
    Stream<String> offered =
        Files.readAllLines(OFFERED).stream()
            .filter(line -> line.startsWith("regent: "))
            .flatMap(line -> Stream.of(line.split(" ")).skip(1));
    Stream<String> used = ALL.stream().flatMap(each -> each.commands().stream()).distinct();
    assertThat(offered)
        .containsExactlyInAnyOrderElementsOf(
            Stream.concat(used, EXEMPT.keySet().stream()).toList());
  }

  @Test
  void aSeedAndThePrintedTextEachDetermineTheSequence() {
    List<Step<Operation>> steps = Step.sequence(7, 100, ALL);
    assertThat(steps)
        .isEqualTo(Step.sequence(7, 100, ALL))
        .isNotEqualTo(Step.sequence(8, 100, ALL));
    assertThat(steps).anyMatch(Step::isInterrupted).extracting(Step::operation).containsAll(ALL);
    assertThat(Step.parse(Step.format(steps), Operation::valueOf)).isEqualTo(steps);
  }

  @Test
  void shrinkingKeepsOnlyTheStepsThatCauseTheFailure() {
    List<Integer> steps = IntStream.range(0, 200).boxed().toList();
    List<Integer> cause = List.of(3, 120, 199);
    assertThat(Shrinker.shrink(steps, it -> it.containsAll(cause), () -> true)).isEqualTo(cause);
    assertThat(Shrinker.shrink(steps, it -> true, () -> false)).isEqualTo(steps);
  }
}
