package dev.regent.node.addon.fleet.clusters;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.fleet.journal.Journals;
import dev.regent.node.consensus.witness.RecordFiles;
import dev.regent.node.disk.Durable;
import dev.regent.node.settings.SettingsException;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PipedReader;
import java.io.PipedWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves clusters between arbiters' directories, with an interruption at every possible step. */
class MoveTest {
  private static final String RECORD = "acme/witness/record.json";

  @TempDir Path path;
  private ClusterFiles here;
  private ClusterFiles there;
  private Optional<String> objection = Optional.empty();
  private Optional<String> needed = Optional.empty();
  private final List<String> asked = new ArrayList<>();

  @BeforeEach
  void prepare() throws IOException {
    here = new ClusterFiles(Files.createDirectories(path.resolve("here")));
    there = new ClusterFiles(Files.createDirectories(path.resolve("there")));
    put("acme", 8000);
  }

  private void put(String cluster, int port) throws IOException {
    Files.writeString(
        here.file(cluster),
        """
        regent {
          cluster = %s
          members = [
            {name = pg-1, role = data, host = pg-1}
            {name = pg-2, role = data, host = pg-2}
            {name = witness, role = arbiter, host = old, port = %d, ring-port = %d, management-port = %d}
          ]
          tls.enabled = false
          timing.lease = 3s
        }
        """
            .formatted(cluster, port, port + 1, port + 2));
    RecordFiles.keep(here.home(cluster).resolve("witness"));
  }

  private MoveReceiver arrivals(ClusterFiles folder) {
    return new MoveReceiver(
        folder,
        new MoveReceiver.Arbiter() {
          @Override
          public Optional<String> objection(ClusterFile cluster) {
            return objection;
          }

          @Override
          public Optional<String> trouble(ClusterFile cluster) {
            return Optional.empty();
          }
        });
  }

  private Optional<String> move(Destination destination) throws Exception {
    return new MoveSender(
            here,
            destination,
            "root@new",
            Optional.of("new"),
            (cluster, host) -> {
              asked.add(cluster.name() + " at " + host);
              return needed;
            })
        .move("acme");
  }

  private void hasMoved() throws IOException {
    assertThat(path.resolve("there").resolve(RECORD)).hasBinaryContent(RecordFiles.file());
    assertThat(there.read("acme").settings().me().host()).isEqualTo("new");
    assertThat(there.read("acme").settings().timing().lease()).hasSeconds(3);
    assertThat(here.versions()).isEmpty();
    try (var left = Files.list(here.path())) {
      assertThat(left).isEmpty();
    }
  }

  /** S2: a witness's record is never used in two places. */
  private int arbiters() throws IOException {
    return here.versions().size() + there.versions().size();
  }

  @Test
  void aMoveTransfersTheRecordAndLeavesNothingBehind() throws Exception {
    assertThat(move(arrivals(there))).isEmpty();

    hasMoved();
    assertThat(asked).containsExactly("acme at new");
  }

  @Test
  void aRejectedMoveChangesNeitherArbiter() throws Exception {
    objection = Optional.of("it is full");
    assertThatThrownBy(() -> move(arrivals(there))).hasMessage("it is full");

    objection = Optional.empty();
    needed = Optional.of("its vote is needed now");
    assertThatThrownBy(() -> move(arrivals(there))).hasMessage("its vote is needed now");

    assertThat(here.versions()).containsOnlyKeys("acme");
    assertThat(path.resolve("here").resolve(RECORD)).hasBinaryContent(RecordFiles.file());
    assertThat(there.versions()).isEmpty();
  }

  /** Breaks the connection at the given request, before or after the request takes effect. */
  private static final class Breaking implements Destination {
    private final Destination destination;
    private final boolean after;
    private int left;

    Breaking(Destination destination, int at, boolean after) {
      this.destination = destination;
      this.left = at;
      this.after = after;
    }

    private interface Question<T> {
      T ask() throws IOException;
    }

    private <T> T ask(Question<T> question) throws IOException {
      boolean breaks = left-- == 0;
      if (breaks && !after) {
        throw new IOException("broken");
      }
      T answer = question.ask();
      if (breaks) {
        throw new IOException("broken");
      }
      return answer;
    }

    @Override
    public About about() throws IOException {
      return ask(destination::about);
    }

    @Override
    public boolean prepare(Move move) throws IOException {
      return ask(() -> destination.prepare(move));
    }

    @Override
    public void receive(Move move, Map<String, byte[]> files) throws IOException {
      ask(
          () -> {
            destination.receive(move, files);
            return true;
          });
    }

    @Override
    public Optional<String> trouble(Move move) throws IOException {
      return ask(() -> destination.trouble(move));
    }

    @Override
    public void forget(Move move) throws IOException {
      ask(
          () -> {
            destination.forget(move);
            return true;
          });
    }
  }

  @Test
  void anInterruptedMoveResumesAndNeverLeavesTwoArbiters() throws Exception {
    for (int at = 0; at < 4; at++) {
      for (boolean after : new boolean[] {false, true}) {
        Breaking breaking = new Breaking(arrivals(there), at, after);
        assertThatThrownBy(() -> move(breaking)).hasMessage("broken");

        assertThat(arbiters()).isLessThanOrEqualTo(1);
        if (here.moving().containsKey("acme")) {
          // This applies only if the cluster may have arrived already.
          ClusterFiles third = new ClusterFiles(Files.createDirectories(path.resolve("third")));
          assertThatThrownBy(() -> move(arrivals(third)))
              .isInstanceOf(SettingsException.class)
              .hasMessage(
                  "the cluster is being moved to root@new: complete that move first with"
                      + " --to root@new");
        }
        if (!here.versions().isEmpty() || !here.moving().isEmpty()) {
          assertThat(move(arrivals(there))).isEmpty();
        }
        hasMoved();
        Files.delete(there.file("acme"));
        Durable.deleteTree(there.home("acme"));
        put("acme", 8000);
      }
    }
  }

  /** The destination may have moved the cluster again before the first move completed. */
  @Test
  void aRepeatedMoveDoesNotRecreateAClusterThatHasLeftTheDestination() throws Exception {
    assertThatThrownBy(() -> move(new Breaking(arrivals(there), 2, true))).hasMessage("broken");
    Files.delete(there.file("acme"));

    move(arrivals(there));

    assertThat(arbiters()).isZero();
  }

  @Test
  void s2AMoveIncludesTheJournalEntryOfACrashedArbiter() throws Exception {
    Journals.keepInJournal(here.home("acme").resolve("witness"), here.journal());

    move(arrivals(there));

    assertThat(there.path().resolve(RECORD)).hasBinaryContent(RecordFiles.file());
  }

  @Test
  void aMoveOfARecordWithoutItsJournalFailsBeforeTheClusterIsAsked() throws Exception {
    Journals.keepInJournal(here.home("acme").resolve("witness"), path.resolve("lost"));

    assertThatThrownBy(() -> move(arrivals(there)))
        .isInstanceOf(SettingsException.class)
        .hasMessageContaining("is incomplete");
    assertThat(asked).isEmpty();
    assertThat(here.versions()).containsOnlyKeys("acme");
  }

  @Test
  void aMoveWaitsUntilTheRunningArbiterReleasesTheRecord() throws Exception {
    Path witness = here.home("acme").resolve("witness");
    RecordLock running = RecordLock.take(witness).orElseThrow();
    assertThat(RecordLock.take(witness)).isEmpty();
    Thread ending =
        Thread.startVirtualThread(
            () -> {
              try {
                while (Files.exists(here.file("acme"))) {
                  Thread.onSpinWait();
                }
                assertThat(there.versions()).isEmpty();
                running.close();
              } catch (IOException e) {
                throw new AssertionError(e);
              }
            });
    move(arrivals(there));
    ending.join();

    hasMoved();
  }

  @Test
  void aMoveToAnotherMachineWorksThroughAPipe() throws Exception {
    PipedWriter questions = new PipedWriter();
    PipedWriter answers = new PipedWriter();
    BufferedReader asked = new BufferedReader(new PipedReader(questions));
    BufferedReader answered = new BufferedReader(new PipedReader(answers));
    answers.write("Welcome to arbiter-2\n");
    Thread.ofPlatform().daemon().start(() -> serve(asked, answers));
    RemoteDestination remote = new RemoteDestination(answered, questions);

    objection = Optional.of("it is full");
    assertThatThrownBy(() -> move(remote))
        .isInstanceOf(SettingsException.class)
        .hasMessage("it is full");
    objection = Optional.empty();
    assertThat(move(remote)).isEmpty();

    hasMoved();
  }

  private void serve(BufferedReader questions, PipedWriter answers) {
    try {
      RemoteDestination.serve(questions, answers, arrivals(there));
    } catch (IOException e) { // The test is over.
    }
  }
}
