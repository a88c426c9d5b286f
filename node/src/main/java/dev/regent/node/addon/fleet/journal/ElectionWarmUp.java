package dev.regent.node.addon.fleet.journal;

import dev.regent.core.voter.Voter;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.disk.Disk;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.Envelope;
import dev.regent.protocol.messages.Reply;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.messages.Wire;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/**
 * Warms up the JVM by simulating elections. The JVM loads and compiles code only when the code
 * first runs, and the first real work of a shared arbiter may be a thousand simultaneous elections.
 */
public final class ElectionWarmUp {
  private static final ClusterHash CLUSTER = ClusterHash.of("practice");
  private static final MemberId ARBITER = new MemberId("arbiter");
  private static final List<Copy> COPIES =
      List.of(
          new Copy(new MemberId("one"), "0000000000000001"),
          new Copy(new MemberId("two"), "0000000000000002"));
  private static final long LEASE = 1_000_000_000;

  /**
   * The simulated cluster is reset after this many elections, so that its epochs stay as low as
   * those of real clusters.
   */
  private static final int ELECTIONS_PER_CLUSTER = 20;

  private final Path scratch;
  private final Queue<Runnable> soon = new ArrayDeque<>();
  private final Queue<Runnable> later = new ArrayDeque<>();
  private int won;
  private WitnessRecord record = WitnessRecord.empty(CLUSTER, ARBITER);
  private Voter.Memory memory = Voter.Memory.begin(0);
  private long now;

  /**
   * Creates the simulation.
   *
   * @param scratch a directory on a memory file system such as {@code /dev/shm}, because the
   *     simulation writes the witness record thousands of times
   */
  public ElectionWarmUp(Path scratch) {
    this.scratch = scratch;
  }

  /**
   * Simulates elections until the total number since startup reaches {@code elections}. Blocks. Not
   * thread-safe.
   *
   * @param system provides the serializers; no message is sent to it
   */
  public void upTo(int elections, ActorSystem<?> system) throws IOException {
    if (won >= elections) {
      return;
    }
    Path folder = Files.createTempDirectory(scratch, "regent-practice");
    try {
      Disk disk = new LocalDisk();
      Journal journal =
          new Journal(new JournalFolder(disk, folder), (delay, task) -> soon.add(task)).begin();
      DiskScheduler scheduler = (delay, task) -> (delay.isZero() ? soon : later).add(task);
      JournaledRecord kept = new JournaledRecord(disk, scheduler, folder, journal);
      for (int left = elections - won; left > 0; left--) {
        elect(kept, system);
        if (won % ELECTIONS_PER_CLUSTER == 0) {
          run(later);
          run(soon);
        }
      }
    } finally {
      soon.clear();
      later.clear();
      Durable.deleteTree(folder);
    }
  }

  int won() {
    return won;
  }

  private void elect(JournaledRecord kept, ActorSystem<?> system) {
    if (won % ELECTIONS_PER_CLUSTER == 0) {
      record = WitnessRecord.empty(CLUSTER, ARBITER);
    }
    ClusterState next = state(record.promise().next());
    for (Request.ToWitness request : requests(next)) {
      // Advance by two thirds of a lease, so that the first pre-vote arrives before the lease has
      // expired and is refused, as in a real election.
      now += LEASE / 3 * 2;
      send(new Envelope(CLUSTER, next.primary(), won, request, system.ignoreRef()), system);
      Voter.Result result =
          Voter.answer(record, memory, next.primary(), request, now, LEASE, false);
      if (!result.record().equals(record)) {
        CompletableFuture<Void> written = kept.write(result.record());
        run(soon);
        written.join();
      }
      record = result.record();
      memory = result.memory();
      send(new Reply(CLUSTER, ARBITER, won, result.answer(), false, true), system);
      won += result.answer() instanceof Answer.ClusterStateRecorded ? 1 : 0;
    }
  }

  private static void run(Queue<Runnable> tasks) {
    while (!tasks.isEmpty()) {
      tasks.remove().run();
    }
  }

  private static List<Request.ToWitness> requests(ClusterState next) {
    return List.of(
        new Request.PreVote(next.epoch()),
        new Request.PreVote(next.epoch()),
        new Request.RequestVote(next.epoch()),
        new Request.RecordClusterState(next),
        new Request.Heartbeat(next.epoch(), 1, 1, LEASE));
  }

  private static void send(Wire message, ActorSystem<?> system) {
    Serialization all = SerializationExtension.get(system);
    Serializer serializer = all.findSerializerFor(message);
    String manifest = Serializers.manifestFor(serializer, message);
    all.deserialize(all.serialize(message).get(), serializer.identifier(), manifest).get();
  }

  private static ClusterState state(Epoch epoch) {
    Copy primary = COPIES.get((int) (epoch.number() % 2));
    Copy standby = COPIES.get(1 - COPIES.indexOf(primary));
    Voters voters = Voters.of(List.of(primary.member(), standby.member(), ARBITER));
    if (epoch.number() <= 2) {
      return ClusterState.founding(epoch, primary.member(), voters);
    }
    return new ClusterState(
        epoch,
        1,
        primary.member(),
        Optional.of(primary),
        new InSyncSet(List.of(standby), 1),
        Optional.of("1"),
        List.of(new PromotionRecord(epoch, primary.member(), 1, Lsn.ZERO)),
        false,
        voters,
        Optional.empty(),
        Optional.empty());
  }
}
