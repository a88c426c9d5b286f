package dev.regent.node.addon.fleet.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.addon.fleet.journal.Journal;
import dev.regent.node.addon.fleet.journal.Journals;
import dev.regent.node.consensus.witness.RecordFiles;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.messaging.Peers;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.protocol.FreePorts;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Await;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import scala.concurrent.ExecutionContext;

/** Runs several clusters' arbiters in this process. A problem in one must not affect the others. */
class ClusterSupervisorIT {
  private static final MemberId DATA = new MemberId("pg-1");
  private static final MemberId ARBITER = new MemberId("arbiter");
  private static final long MINUTES = 3;

  private static final int QUESTIONS = 100;
  private static final int MOST_STRANGERS = 2000;

  /** Without turns, all waiting messages would be processed first. */
  private static final int FEW = 1000;

  @TempDir private Path path;
  private final ExecutorService starts = Executors.newFixedThreadPool(2);
  private final Map<String, ClusterSupervisor> seats = new HashMap<>();
  private final List<Caller> callers = new ArrayList<>();

  private Journal journal;

  @BeforeEach
  void begin() throws IOException {
    journal = Journal.in(new ClusterFiles(path).journal()).begin();
  }

  @AfterEach
  void end() throws InterruptedException {
    callers.forEach(Caller::close);
    for (ClusterSupervisor seat : seats.values()) {
      seat.close();
    }
    starts.shutdownNow();
  }

  private ClusterFile open(String cluster, boolean tls) throws IOException {
    List<Integer> ports = FreePorts.choose(11);
    ClusterFiles folder = new ClusterFiles(path);
    Files.writeString(
        folder.file(cluster),
        """
        regent {
          cluster = %s
          listen = "127.0.0.1"
          management.host = "127.0.0.1"
          tls.enabled = %s
          members = [
            {name = pg-1, role = data, host = "127.0.0.1", port = %d, ring-port = %d, management-port = %d, postgres-port = %d}
            {name = pg-2, role = data, host = "127.0.0.1", port = %d, ring-port = %d, management-port = %d, postgres-port = %d}
            {name = arbiter, role = arbiter, host = "127.0.0.1", port = %d, ring-port = %d, management-port = %d}
          ]
        }
        """
            .formatted(Stream.concat(Stream.of(cluster, tls), ports.stream()).toArray()));
    ClusterFile file = folder.read(cluster);
    seats.put(cluster, ClusterSupervisor.open(file, starts, journal, List.of()));
    return file;
  }

  /** A data member that sends requests to its arbiter from its own threads. */
  private final class Caller {
    private final BlockingQueue<Reply> replies = new LinkedBlockingQueue<>();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private final ActorSystem<Reply> system;
    private final Peers peers;
    private long asked;

    Caller(ClusterFile cluster) {
      Member me = cluster.settings().memberList().member(DATA).orElseThrow();
      ActorSystems systems =
          new ActorSystems(
              me, Optional.empty(), ExecutionContext.fromExecutor(thread), ConfigFactory.empty());
      system =
          systems.start(
              Behaviors.receiveMessage(
                  reply -> {
                    replies.add(reply);
                    return Behaviors.same();
                  }),
              "regent",
              systems.config("control.conf", me.port(), ConfigFactory.load()));
      peers =
          new Peers(
              system,
              cluster.settings().hash(),
              new CurrentMembers(me, cluster.settings().memberList()),
              false);
      callers.add(this);
    }

    void ask() {
      ActorRef<Reply> here = system;
      peers.send(ARBITER, new Request.Inquire(), ++asked, here);
    }

    /** Repeats the request as members do, because a request may be lost. */
    void awaitAnswer() throws InterruptedException {
      replies.clear();
      long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(MINUTES);
      do {
        assertThat(System.nanoTime() - end).as("an answer in time").isNegative();
        ask();
      } while (replies.poll(5, TimeUnit.SECONDS) == null);
    }

    void close() {
      ActorSystems.terminate(system).toCompletableFuture().join();
      thread.shutdown();
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    new Await(Duration.ofMillis(20)).until(Duration.ofMinutes(MINUTES), condition::getAsBoolean);
  }

  private String trouble(String cluster) {
    return Objects.requireNonNull(seats.get(cluster)).trouble();
  }

  @Test
  void aClusterThatIsBrokenOrFloodsItsArbiterDelaysNoOther() throws Exception {
    Files.createDirectories(path.resolve("torn/witness"));
    Files.writeString(path.resolve("torn/witness/record.json"), "{\"format\": 1, \"pro");
    open("torn", false);
    Files.createDirectories(path.resolve("forged/tls"));
    for (String file : List.of("authority.crt", "member.crt", "member.key")) {
      Files.writeString(path.resolve("forged/tls").resolve(file), "no certificate");
    }
    open("forged", true);
    ClusterFile loud = open("loud", false);
    ClusterFile calm = open("calm", false);
    await(() -> trouble("loud").isEmpty() && trouble("calm").isEmpty());

    Caller flooding = new Caller(loud);
    Caller asking = new Caller(calm);
    flooding.awaitAnswer();
    asking.awaitAnswer();
    Thread flood = Thread.ofPlatform().daemon().start(() -> flood(flooding));
    Thread strangers =
        Thread.ofPlatform().daemon().start(() -> talkNonsense(loud.settings().me().port()));
    List<Integer> others = new ArrayList<>();
    for (int i = 0; i < QUESTIONS; i++) {
      int before = flooding.replies.size();
      asking.awaitAnswer();
      others.add(flooding.replies.size() - before);
    }
    assertThat(flood.isAlive()).isTrue();
    flood.interrupt();
    strangers.interrupt();
    flood.join();
    strangers.join();

    // The flood also continues while the kernel does not schedule this test's own threads. That
    // affects single questions, whereas a queue without turns delays all of them.
    assertThat(others)
        .as("how many answers the other cluster got while this one waited for its own")
        .filteredOn(answers -> answers >= FEW)
        .hasSizeLessThan(QUESTIONS / 20);
    flooding.awaitAnswer();
    await(() -> trouble("torn").contains("is damaged"));
    await(() -> trouble("forged").contains("no usable certificates"));
  }

  /** The ports of all clusters belong to one actor system, which outlives the clusters. */
  @Test
  void eachClusterAnswersOnItsOwnHttpPortUntilItIsClosed() throws Exception {
    ClusterFile going = open("going", false);
    ClusterFile staying = open("staying", false);
    await(() -> status(going).contains("\"going\""));
    await(() -> status(staying).contains("\"staying\""));

    Objects.requireNonNull(seats.get("going")).close();
    await(() -> status(going).contains("Connection refused"));
    assertThat(status(staying)).contains("\"staying\"");

    seats.put("going", ClusterSupervisor.open(going, starts, journal, List.of()));
    await(() -> status(going).contains("\"going\""));
  }

  @Test
  void s2ClosingAClusterCompletesItsRecordFromTheJournal() throws Exception {
    Path witness = path.resolve("regent/witness");
    Journals.keepInJournal(witness, new ClusterFiles(path).journal());
    open("regent", false);
    await(() -> trouble("regent").isEmpty());
    assertThat(witness.resolve("record.json")).content().contains("\"bookmark\"");

    Objects.requireNonNull(seats.get("regent")).close();
    assertThat(witness.resolve("record.json")).hasBinaryContent(RecordFiles.file());
  }

  /** The answer of the cluster's arbiter, or why there is none. */
  private static String status(ClusterFile cluster) {
    int port = cluster.settings().management().port();
    URI status = URI.create("http://127.0.0.1:%d/regent/status".formatted(port));
    try (InputStream answer = status.toURL().openStream()) {
      return new String(answer.readAllBytes(), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return e.toString();
    }
  }

  /** Keeps more than 1,000 requests unanswered at all times. */
  private static void flood(Caller caller) {
    while (!Thread.currentThread().isInterrupted()) {
      for (int i = 0; i < 5000; i++) {
        caller.ask();
      }
      Thread.onSpinWait();
    }
  }

  private static void talkNonsense(int port) {
    Random random = new Random(1);
    byte[] nonsense = new byte[10_000];
    for (int i = 0; i < MOST_STRANGERS && !Thread.currentThread().isInterrupted(); i++) {
      random.nextBytes(nonsense);
      try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
        socket.getOutputStream().write(nonsense);
      } catch (IOException e) { // The arbiter may have closed the connection.
      }
    }
  }
}
