package dev.regent.node.addon.fleet.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.voter.Records;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.consensus.witness.LocalRecord;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.ForgetfulDisk;
import dev.regent.node.disk.ForgetfulDisk.Fate;
import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests records that share a journal, on a real disk whose background tasks the test runs. */
class JournaledRecordTest {
  private static final WitnessRecord OLD = Records.empty();
  private static final WitnessRecord NEW = Records.full();

  @TempDir private Path path;
  private final Queue<Runnable> soon = new ArrayDeque<>();
  private final Queue<Runnable> later = new ArrayDeque<>();
  private final DiskScheduler errands =
      (delay, task) -> (delay.toSeconds() == 0 ? soon : later).add(task);
  private Journal journal;

  /** Starts a process. If one has run before, this is like a restart after a crash. */
  @BeforeEach
  void startProcess() throws IOException {
    soon.clear();
    later.clear();
    journal =
        new Journal(new JournalFolder(new LocalDisk(), path.resolve(".journal")), errands).begin();
  }

  private Path journalFile() {
    return journal.folder().file(journal.bookmark().journal());
  }

  private void work() {
    while (!soon.isEmpty()) {
      soon.remove().run();
    }
  }

  private void secondsPass() {
    while (!later.isEmpty()) {
      later.remove().run();
      work();
    }
  }

  private JournaledRecord record(String name) {
    return new JournaledRecord(new LocalDisk(), errands, path.resolve(name), journal);
  }

  private JournaledRecord running(String name) {
    JournaledRecord record = record(name);
    record.read().ifPresentOrElse(record::resume, () -> done(record.write(OLD)));
    work();
    return record;
  }

  private void done(CompletableFuture<Void> step) {
    work();
    assertThat(step).isCompleted();
  }

  private WitnessRecord inFile(String name) {
    return new RecordFile(new LocalDisk(), path.resolve(name)).read().orElseThrow().record();
  }

  private Optional<WitnessRecord> alone(String name) {
    return new LocalRecord(path.resolve(name)).read();
  }

  private static WitnessRecord promise(int epoch) {
    return OLD.promising(new Epoch(epoch), Optional.of(new MemberId("pg-" + epoch)));
  }

  @Test
  void manyRecordsShareOneWriteAndEachIsInItsOwnFileSecondsLater() throws IOException {
    List<JournaledRecord> all = IntStream.range(0, 50).mapToObj(i -> running("c" + i)).toList();
    List<CompletableFuture<Void>> written =
        IntStream.range(0, 50).mapToObj(i -> all.get(i).write(promise(i))).toList();
    assertThat(written).noneMatch(CompletableFuture::isDone);

    soon.remove().run();
    assertThat(written).allSatisfy(it -> assertThat(it).isCompleted());
    assertThat(inFile("c7")).isEqualTo(OLD);

    secondsPass();
    IntStream.range(0, 50).forEach(i -> assertThat(inFile("c" + i)).isEqualTo(promise(i)));
    done(all.getFirst().write(NEW));
    assertThat(Files.readAllLines(journalFile())).as("format, entry and checksum").hasSize(3);
  }

  @Test
  void s2AJournalEntrySurvivesCrashesAndARenameOfItsCluster() throws IOException {
    done(running("acme").write(NEW));
    startProcess();
    done(running("other").write(NEW));
    secondsPass();
    startProcess();
    Files.move(path.resolve("acme"), path.resolve("renamed"));

    assertThat(record("renamed").read()).contains(NEW);
  }

  @Test
  void s2ANewClusterOfTheSameNameInheritsNothing() throws IOException {
    done(running("acme").write(NEW));
    startProcess();
    Durable.deleteTree(path.resolve("acme"));
    running("acme");
    startProcess();

    assertThat(record("acme").read()).contains(OLD);
  }

  @Test
  void s2ACopyOfAClustersFolderDoesNotAffectTheOriginalRecord() throws IOException {
    done(running("acme").write(NEW));
    later.clear();
    Files.createDirectory(path.resolve("copy"));
    Files.copy(path.resolve("acme/record.json"), path.resolve("copy/record.json"));
    done(running("copy").write(promise(9)));

    assertThat(record("acme").read()).contains(NEW);
  }

  @Test
  void s2WithoutItsJournalARecordIsRefusedAndLeftAlone() throws IOException {
    done(running("acme").write(NEW));
    byte[] before = Files.readAllBytes(path.resolve("acme/record.json"));
    Files.delete(journalFile());
    startProcess();

    assertThatThrownBy(() -> alone("acme"))
        .hasMessageContainingAll(
            "is incomplete", "Run the arbiter in the directory", "Move the record away");
    assertThatThrownBy(() -> running("acme")).hasMessageContaining("is incomplete");
    assertThatThrownBy(() -> JournaledRecord.complete(path.resolve("acme"), path.resolve("none")))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("is incomplete");
    assertThat(path.resolve("acme/record.json")).hasBinaryContent(before);
  }

  @Test
  void s2AGracefulCloseLeavesAFormat1FileAndRejectsLaterWrites() {
    JournaledRecord record = running("acme");
    var unused = record.write(NEW);
    done(record.close());
    CompletableFuture<Void> late = record.write(promise(9));
    secondsPass();

    assertThat(late).isCompletedExceptionally();
    assertThat(alone("acme")).contains(NEW);
    assertThat(path.resolve("acme/record.json")).content().contains("\"format\" : 1");
  }

  @Test
  void s2AnotherProcessCanCompleteTheRecordFromTheJournal() throws IOException {
    done(running("acme").write(NEW));
    JournaledRecord.complete(path.resolve("acme"), path.resolve(".journal"));

    assertThat(alone("acme")).contains(NEW);
  }

  @Test
  void s2ADamagedJournalBlocksOnlyTheClustersThatNeedIt() throws IOException {
    done(running("ended").close());
    done(running("acme").write(NEW));
    Files.writeString(journalFile(), Files.readString(journalFile()).replace(":3}", ":2}"));
    startProcess();

    assertThatThrownBy(() -> running("acme"))
        .hasMessageContainingAll("is damaged", "do not restore it from a backup");
    assertThat(record("ended").read()).contains(OLD);
  }

  @Test
  void anArbiterThatExitsBeforeItsWitnessStartsCompletesTheFile() throws IOException {
    done(running("acme").write(NEW));
    startProcess();
    done(record("acme").close());

    assertThat(alone("acme")).contains(NEW);
  }

  @Test
  void aDeletedJournalIsRestored() throws IOException {
    done(running("acme").write(NEW));
    Durable.deleteTree(path.resolve(".journal"));
    journal.restore();
    work();
    startProcess();

    assertThat(record("acme").read()).contains(NEW);
  }

  @Test
  void aGracefulCloseNeedsNoJournal() throws IOException {
    JournaledRecord record = running("acme");
    done(record.write(NEW));
    Durable.deleteTree(path.resolve(".journal"));
    done(record.close());

    assertThat(alone("acme")).contains(NEW);
  }

  @Test
  void aJournalStaysWhileItIsRecentOrARecordNeedsIt() throws IOException {
    done(running("acme").write(NEW));
    Path needed = Files.setLastModifiedTime(journalFile(), FileTime.fromMillis(0));
    startProcess();
    Path old = Files.setLastModifiedTime(journalFile(), FileTime.fromMillis(0));
    for (int run = 0; run < Journal.KEPT_JOURNALS; run++) {
      startProcess();
    }
    journal.sweep(List.of(path.resolve("acme")));

    assertThat(old).doesNotExist();
    assertThat(needed).exists();
    assertThat(path.resolve(".journal").toFile().list()).hasSize(Journal.KEPT_JOURNALS + 1);
  }

  @Test
  void s2AJournalEntryOfAFailedWriteIsKeptOnceItHasBeenRead() throws IOException {
    AtomicInteger lastGood = new AtomicInteger(Integer.MAX_VALUE);
    ForgetfulDisk disk =
        new ForgetfulDisk(step -> step > lastGood.get() ? Fate.FAILS_UNDONE : Fate.GOES_WELL);
    Journal shared = new Journal(new JournalFolder(disk, path), errands).begin();
    JournaledRecord acme = new JournaledRecord(disk, errands, path.resolve("acme"), shared);
    JournaledRecord other = new JournaledRecord(disk, errands, path.resolve("other"), shared);
    done(acme.write(OLD));
    int before = disk.steps();
    done(other.write(OLD));
    // Allow every step of a write except the sync of the directory.
    lastGood.set(2 * disk.steps() - before - 1);
    List<CompletableFuture<Void>> failed = List.of(acme.write(NEW), acme.close());
    work();
    assertThat(failed).allMatch(CompletableFuture::isCompletedExceptionally);

    lastGood.set(Integer.MAX_VALUE);
    JournaledRecord again = new JournaledRecord(disk, errands, path.resolve("acme"), shared);
    assertThat(again.read()).contains(NEW);
    done(other.write(promise(9)));
    assertThat(again.read()).contains(NEW);
  }

  @Test
  void aRecordGoesToItsOwnFileIfTheJournalCannotBeWritten() throws IOException {
    JournaledRecord record = running("acme");
    Files.createDirectories(Path.of(journalFile() + ".tmp/x"));
    done(record.write(NEW));

    assertThat(inFile("acme")).isEqualTo(NEW);
  }

  @Test
  void aLargeRecordStaysOutOfTheJournal() throws IOException {
    MemberList many =
        new MemberList(Collections.nCopies(100, Records.memberList().members().getFirst()));
    WitnessRecord large = NEW.recording(Records.clusterState().withMemberList(many));
    done(running("acme").write(large));

    assertThat(inFile("acme")).isEqualTo(large);
    assertThat(Files.readAllLines(journalFile())).hasSize(2);
  }

  @Test
  void aFailedWriteOfAClustersFileLosesNothingAndFailsItsNextWrite() throws IOException {
    JournaledRecord record = running("acme");
    Files.createDirectories(path.resolve("acme/record.json.tmp/x"));
    done(record.write(NEW));
    secondsPass();
    CompletableFuture<Void> next = record.write(promise(9));
    work();

    assertThat(next).isCompletedExceptionally();
    startProcess();
    assertThat(record("acme").read()).contains(NEW);
  }
}
