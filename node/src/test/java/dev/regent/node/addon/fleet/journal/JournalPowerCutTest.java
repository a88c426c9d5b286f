package dev.regent.node.addon.fleet.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.consensus.witness.RecordFormat;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.ForgetfulDisk;
import dev.regent.node.disk.ForgetfulDisk.Fate;
import dev.regent.protocol.values.Epoch;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests S2 with a journal on a simulated disk. Witnesses start, write and stop in any order,
 * operations fail, and the process is killed. Before each operation, the test reads every state
 * that a power failure could leave.
 */
class JournalPowerCutTest {
  private static final Path JOURNAL = Path.of("/clusters/.journal");
  private static final int SEEDS = Math.min(1000, Integer.getInteger("simulation.seeds", 1000));
  private static final int ACTS = 100;

  private static final List<Fate> MISHAPS =
      List.of(Fate.FAILS_UNDONE, Fate.FAILS_DONE, Fate.FAILS_DONE, Fate.THE_PROCESS_IS_KILLED);

  /** How often a record was found that only the journal had. */
  private int fromJournal;

  @Test
  void s2EveryAcknowledgedRecordSurvivesAPowerCut() {
    explore(folder -> true);
    assertThat(fromJournal).isGreaterThan(SEEDS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"/clusters", "/clusters/.journal", "/clusters/one"})
  void s2OmittingTheFsyncOfAnyFolderIsDetected(Path omitted) {
    assertThatThrownBy(() -> explore(folder -> !folder.equals(omitted)))
        .isInstanceOf(AssertionError.class);
  }

  private void explore(Predicate<Path> forced) {
    for (int seed = 0; seed < SEEDS; seed++) {
      new Course(seed, forced).run();
    }
  }

  /** A witness whose records are identified by their promises. */
  private static final class Cluster {
    private final Path folder;
    private Optional<JournaledRecord> record = Optional.empty();
    private CompletableFuture<?> closed = CompletableFuture.completedFuture(true);
    private long begun;
    private long spoken;

    Cluster(String name) {
      folder = JOURNAL.resolveSibling(name);
    }
  }

  private final class Course {
    private final int seed;
    private final Random random;
    private final ForgetfulDisk disk = new ForgetfulDisk(step -> fate());
    private final List<Cluster> seats = List.of(new Cluster("one"), new Cluster("two"));
    private final List<Runnable> tasks = new ArrayList<>();
    private final DiskScheduler errands = (delay, task) -> tasks.add(task);
    private final Map<String, RecordFormat.Content> read = new HashMap<>();
    private final List<String> wrong = new ArrayList<>();
    private Optional<Journal> journal = Optional.empty();
    private boolean killed;

    Course(int seed, Predicate<Path> forced) {
      this.seed = seed;
      this.random = new Random(seed);
      disk.forceOnly(forced);
    }

    void run() {
      for (int act = 0; act < ACTS; act++) {
        try {
          act(seats.get(random.nextInt(seats.size())));
        } catch (ForgetfulDisk.EndError end) {
          assertThat(killed).isTrue();
        } catch (IOException e) { // The witness is restarted.
          assertThat(e).as("seed %d", seed).isInstanceOf(ForgetfulDisk.BrokenException.class);
        } catch (IllegalStateException e) {
          assertThat(e).as("seed %d", seed).hasCauseInstanceOf(ForgetfulDisk.BrokenException.class);
        }
        if (killed) {
          forgetAll();
        }
        cutPower();
        assertThat(wrong).as("seed %d, act %d", seed, act).isEmpty();
      }
    }

    private void act(Cluster seat) throws IOException {
      int die = random.nextInt(20);
      if (journal.isEmpty()) {
        journal = Optional.of(new Journal(new JournalFolder(disk, JOURNAL), errands).begin());
      } else if (die < 13 && !tasks.isEmpty()) {
        tasks.remove(random.nextInt(tasks.size())).run();
      } else if (seat.record.isEmpty()) {
        start(seat);
      } else if (die < 19) {
        write(seat, seat.record.get());
      } else {
        seat.closed = seat.record.get().close();
        seat.record = Optional.empty();
      }
    }

    private void start(Cluster seat) {
      if (seat.closed.isDone()) {
        JournaledRecord record =
            new JournaledRecord(disk, errands, seat.folder, journal.orElseThrow());
        Optional<WitnessRecord> found = record.read();
        speak(seat, number(found));
        found.ifPresent(record::resume);
        seat.record = Optional.of(record);
      }
    }

    private void write(Cluster seat, JournaledRecord record) {
      long number = ++seat.begun;
      var unused =
          record
              .write(Records.empty().promising(new Epoch(number), Optional.empty()))
              .thenRun(() -> speak(seat, number));
    }

    private void speak(Cluster seat, long number) {
      if (!killed) {
        check(seat, number);
        seat.spoken = number;
      }
    }

    /** A future would swallow an assertion. */
    private void check(Cluster seat, long number) {
      if (number < seat.spoken || number > seat.begun) {
        wrong.add("%s has %d, and has spoken %d".formatted(seat.folder, number, seat.spoken));
      }
    }

    private void forgetAll() {
      killed = false;
      journal = Optional.empty();
      tasks.clear();
      for (Cluster seat : seats) {
        seat.record = Optional.empty();
        seat.closed = CompletableFuture.completedFuture(true);
      }
    }

    private Fate fate() {
      cutPower();
      if (!killed && random.nextInt(25) > 0) {
        return Fate.GOES_WELL;
      }
      Fate fate = killed ? Fate.THE_PROCESS_IS_KILLED : MISHAPS.get(random.nextInt(MISHAPS.size()));
      killed = fate == Fate.THE_PROCESS_IS_KILLED;
      return fate;
    }

    private void cutPower() {
      for (Cluster seat : seats) {
        Path own = seat.folder.resolve("record.json");
        for (Optional<String> file : disk.afterPowerCut(own)) {
          file.ifPresentOrElse(it -> cutPower(seat, own, it), () -> check(seat, 0));
        }
      }
    }

    private void cutPower(Cluster seat, Path own, String text) {
      RecordFile file = new RecordFile(ForgetfulDisk.holding(Map.of(own, text)), seat.folder);
      RecordFormat.Content found = read.computeIfAbsent(text, it -> file.read().orElseThrow());
      long inFile = found.record().promise().number();
      if (found.bookmark().isEmpty()) {
        check(seat, inFile);
        return;
      }
      Path shared = JOURNAL.resolve(found.bookmark().get().journal().toString());
      for (Optional<String> left : disk.afterPowerCut(shared)) {
        Disk after = ForgetfulDisk.holding(left.map(it -> Map.of(shared, it)).orElse(Map.of()));
        try {
          long number = new JournalFolder(after, JOURNAL).newest(file, found).promise().number();
          check(seat, number);
          fromJournal += number > inFile ? 1 : 0;
        } catch (IllegalStateException e) {
          wrong.add(String.valueOf(e.getMessage()));
        }
      }
    }
  }

  private static long number(Optional<WitnessRecord> record) {
    return record.map(it -> it.promise().number()).orElse(0L);
  }
}
