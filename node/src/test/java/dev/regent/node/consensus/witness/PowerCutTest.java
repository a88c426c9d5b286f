package dev.regent.node.consensus.witness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.CarelessDisk;
import dev.regent.node.disk.CarelessDisk.Omission;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.ForgetfulDisk;
import dev.regent.node.disk.ForgetfulDisk.Fate;
import dev.regent.protocol.values.Epoch;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tests S2 on a simulated disk. A witness reads its record and writes three more. One operation
 * fails or the process is restarted, and then the power fails. The test tries every such sequence,
 * and reads every state that it could leave.
 */
class PowerCutTest {
  private static final Logger LOG = LoggerFactory.getLogger(PowerCutTest.class);
  private static final Path FOLDER = Path.of("/state/witness");
  private static final Path RECORD = FOLDER.resolve("record.json");
  private static final int WRITES = 3;

  /** The records are identified by their promises. The first one means that no record exists. */
  private static final List<WitnessRecord> RECORDS =
      IntStream.rangeClosed(0, WRITES)
          .mapToObj(number -> Records.full().promising(new Epoch(number), Optional.empty()))
          .toList();

  private static final Set<Fate> MISHAPS =
      EnumSet.of(Fate.FAILS_UNDONE, Fate.FAILS_DONE, Fate.THE_PROCESS_IS_KILLED);

  /** Caches the result of reading each possible file content. */
  private final Map<Optional<String>, Integer> numbers = new HashMap<>();

  private int courses;
  private int remains;

  /** The newest record that other members were told about. */
  private static final class Word {
    private int begun;
    private int spoken;

    private void spoke(int number, Object when) {
      assertThat(number).as("%s", when).isBetween(spoken, begun);
      spoken = number;
    }
  }

  @Test
  void s2EveryAcknowledgedRecordSurvivesAPowerCut() {
    explore(disk -> disk, new TreeMap<>(), 2);
    LOG.info("{} courses, {} remains of the record", courses, remains);
    assertThat(courses).isGreaterThan(10_000);
  }

  @ParameterizedTest
  @EnumSource
  void s2OmittingAnyDurabilityStepIsDetected(Omission omission) {
    assertThatThrownBy(
            () -> explore(disk -> new CarelessDisk(disk, RECORD, omission), new TreeMap<>(), 1))
        .isInstanceOf(AssertionError.class);
  }

  /** Cuts the power before each remaining operation and at the end, with and without failures. */
  private void explore(
      Function<ForgetfulDisk, Disk> code, SortedMap<Integer, Fate> course, int mishaps) {
    int steps = run(code, course);
    for (int step = course.isEmpty() ? 1 : course.lastKey() + 1; step <= steps; step++) {
      run(code, then(course, step, Fate.THE_POWER_IS_CUT));
      if (mishaps > 0) {
        for (Fate mishap : MISHAPS) {
          explore(code, then(course, step, mishap), mishaps - 1);
        }
      }
    }
  }

  private static SortedMap<Integer, Fate> then(
      SortedMap<Integer, Fate> course, int step, Fate fate) {
    SortedMap<Integer, Fate> longer = new TreeMap<>(course);
    longer.put(step, fate);
    return longer;
  }

  /** Runs until the power is cut. */
  private int run(Function<ForgetfulDisk, Disk> code, SortedMap<Integer, Fate> course) {
    ForgetfulDisk disk = new ForgetfulDisk(step -> course.getOrDefault(step, Fate.GOES_WELL));
    Word word = new Word();
    boolean alive = true;
    while (alive) {
      try {
        live(new RecordFile(code.apply(disk), FOLDER), word, course);
        alive = false;
      } catch (ForgetfulDisk.EndError end) {
        alive = end.fate() == Fate.THE_PROCESS_IS_KILLED;
      } catch (IllegalStateException e) { // The node exits and is restarted.
        assertThat(e).as("%s", course).hasCauseInstanceOf(ForgetfulDisk.BrokenException.class);
      }
    }
    judge(disk, word, course);
    return disk.steps();
  }

  private static void live(RecordFile file, Word word, SortedMap<Integer, Fate> course) {
    word.spoke(file.read().map(PowerCutTest::number).orElse(0), course);
    while (word.begun < WRITES) {
      word.begun++;
      try {
        file.write(RECORDS.get(word.begun));
        word.spoke(word.begun, course);
      } catch (UncheckedIOException e) {
        assertThat(e).as("%s", course).hasCauseInstanceOf(ForgetfulDisk.BrokenException.class);
      }
    }
  }

  private void judge(ForgetfulDisk disk, Word word, SortedMap<Integer, Fate> course) {
    courses++;
    for (Optional<String> found : disk.afterPowerCut(RECORD)) {
      remains++;
      assertThat(numbers.computeIfAbsent(found, PowerCutTest::read))
          .as("%s, and the record is %s bytes", course, found.map(String::length))
          .isBetween(word.spoken, word.begun);
    }
  }

  /** The number of the record that the next process finds; 0 for none, -1 for a damaged one. */
  private static int read(Optional<String> content) {
    Disk disk =
        content
            .map(bytes -> ForgetfulDisk.holding(Map.of(RECORD, bytes)))
            .orElseGet(() -> new ForgetfulDisk(step -> Fate.GOES_WELL));
    try {
      return new RecordFile(disk, FOLDER).read().map(PowerCutTest::number).orElse(0);
    } catch (IllegalStateException e) {
      return -1;
    }
  }

  private static int number(RecordFormat.Content content) {
    WitnessRecord record = content.record();
    int number = (int) record.promise().number();
    assertThat(record).isEqualTo(RECORDS.get(number));
    return number;
  }
}
