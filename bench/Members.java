import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.core.decision.state.Effect;
import dev.regent.core.decision.state.Event;
import dev.regent.node.addon.fleet.process.WithoutManifests;
import dev.regent.node.certificates.Authority;
import dev.regent.node.consensus.witness.LocalRecord;
import dev.regent.node.consensus.witness.Witness;
import dev.regent.node.consensus.witness.WitnessIdentity;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.network.gossip.Membership;
import dev.regent.node.network.gossip.RingListener;
import dev.regent.node.network.gossip.Witnesses;
import dev.regent.node.network.messaging.Peers;
import dev.regent.node.network.messaging.PendingReplies;
import dev.regent.node.network.messaging.RequestRouter;
import dev.regent.node.network.messaging.RetryingRequest;
import dev.regent.node.network.messaging.ScatterGather;
import dev.regent.node.network.pekko.ActorSystems;
import dev.regent.node.network.tls.CredentialsFolder;
import dev.regent.node.network.tls.MemberTls;
import dev.regent.node.observation.status.FindingsWatch;
import dev.regent.node.runtime.EventLoop;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.messages.MemberStatus;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.status.PhaseCode;
import dev.regent.protocol.values.ClusterHash;
import dev.regent.protocol.values.ClusterState;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.MemberList;
import dev.regent.protocol.values.PromotionRecord;
import dev.regent.protocol.values.Voters;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.typed.Cluster;

/**
 * The data members of many clusters without their databases. The arbiter gets from them what it
 * gets from real ones, as often: heartbeats, gossip, questions for its status, and those of a
 * candidate.
 *
 * <p>Arguments: the arbiter's folder, the number of clusters, in how many of them the members
 * gossip, and the transport of those, {@code pekko} or {@code shared}: see bench/fleet. Prints
 * {@code ready} when all clusters have a primary and a whole ring. Each line that it reads has all
 * primaries fall silent; then it prints {@code elected} and for each cluster the milliseconds from
 * the last heartbeat until the arbiter has recorded the successor.
 */
class Members {
  static final int FIRST_PORT = 20_000;
  static final int PORTS = 9;

  /** This many clusters start at the same time. */
  static final int STARTING = 150;

  static final Duration HEARTBEAT = Duration.ofMillis(250);
  static final Duration LEASE = Duration.ofMillis(900);

  /** The delay before a refused request is repeated, which matches a real candidate's. */
  static final Duration AGAIN = Duration.ofMillis(40);

  static final MemberId ARBITER = new MemberId("arbiter");
  static final ExecutorService CANDIDATES = Executors.newVirtualThreadPerTaskExecutor();
  static final ScheduledExecutorService TIMER = Executors.newSingleThreadScheduledExecutor();

  static Member member(String name, Member.Role role, int port) {
    return new Member(
        new MemberId(name),
        role,
        "127.0.0.1",
        port,
        port + 1,
        5432,
        port + 2,
        0,
        role == Member.Role.DATA,
        false);
  }

  static String line(Member member) {
    return "{name = %s, role = %s, host = \"127.0.0.1\", port = %d, ring-port = %d, management-port = %d%s}"
        .formatted(
            member.name(),
            member.role().name().toLowerCase(),
            member.port(),
            member.ringPort(),
            member.managementPort(),
            member.role() == Member.Role.DATA
                ? ", postgres-port = " + (member.port() + 10_000)
                : "");
  }

  /** A simulated data member without a database. */
  static final class Sham implements Witnesses, RingListener {
    final CurrentMembers members;
    final boolean gossip;
    final CompletableFuture<ActorRef<ScatterGather.Command>> asking = new CompletableFuture<>();
    final CompletableFuture<Peers> peers = new CompletableFuture<>();
    final CompletableFuture<ActorRef<Witness.Command>> witness = new CompletableFuture<>();
    final CompletableFuture<ActorRef<RetryingRequest.Command>> requests = new CompletableFuture<>();
    final BlockingQueue<Event.Answered> answers = new LinkedBlockingQueue<>();

    /** The highest epoch that a member of this cluster has requested. */
    final AtomicLong epochs;

    final ActorSystem<Void> system;
    volatile ActorSystem<?> ring;
    volatile Future<?> heartbeats;
    volatile long lastHeartbeat = System.nanoTime();
    volatile boolean inquiries = true;
    long sequence;
    long round;

    Sham(
        Path folder,
        String cluster,
        Member me,
        MemberList all,
        Config transport,
        boolean gossip,
        AtomicLong epochs)
        throws Exception {
      this.gossip = gossip;
      this.epochs = epochs;
      members = new CurrentMembers(me, all);
      var tls =
          new MemberTls(
              CredentialsFolder.open(folder.resolve("tls-" + me.name())),
              me.name(),
              members::memberList);
      var systems = new ActorSystems(me, Optional.of(tls), EventLoop.context(), transport);
      Config defaults =
          ConfigFactory.parseString("regent.listen = 127.0.0.1")
              .withFallback(ConfigFactory.defaultReference());
      Behavior<Void> root =
          Behaviors.setup(
              context -> {
                context.spawn(
                    coordinator(folder.resolve("record-" + me.name()), cluster, me, all, systems),
                    "coordinator");
                return Behaviors.empty();
              });
      system = systems.start(root, "regent", systems.config("control.conf", me.port(), defaults));
    }

    Behavior<Event> coordinator(
        Path record, String cluster, Member me, MemberList all, ActorSystems systems) {
      return Behaviors.setup(
          context -> {
            Peers peers = new Peers(context.getSystem(), ClusterHash.of(cluster), members, false);
            var identity =
                new WitnessIdentity(
                    ClusterHash.of(cluster),
                    me.name(),
                    all.names(),
                    false,
                    Optional.empty(),
                    LEASE,
                    new LocalRecord(record));
            var voter =
                context.spawn(
                    Witness.create(identity, peers, context.getSelf(), trouble -> {}), "witness");
            witness.complete(voter);
            asking.complete(context.spawn(ScatterGather.create(peers), "scatter-gather"));
            requests.complete(
                context.spawn(
                    RetryingRequest.create(peers, context.getSelf()), "retrying-request"));
            this.peers.complete(peers);
            context.spawn(
                RequestRouter.create(
                    peers,
                    new RequestRouter.Recipients(
                        (from, request, reply) -> {
                          if (inquiries || !(request instanceof Request.Inquire)) {
                            voter.tell(new Witness.Asked(from, request, reply));
                          }
                        },
                        context.getSelf(),
                        new PendingReplies(peers),
                        noted -> {},
                        () -> CompletableFuture.completedStage(status(me)),
                        suspect -> Optional.empty(),
                        (request, reply) -> {},
                        (from, request) -> {},
                        () -> {})),
                "request-router");
            if (gossip) {
              context.spawn(
                  Membership.create(
                      systems, Duration.ofSeconds(1), Duration.ofSeconds(60), members, this, this),
                  "membership");
            }
            return Behaviors.receiveMessage(
                event -> {
                  if (event instanceof Event.Answered answered) {
                    answers.add(answered);
                  }
                  return Behaviors.same();
                });
          });
    }

    static MemberStatus status(Member me) {
      return MemberStatus.builder(me.name(), "standby", PhaseCode.FOLLOWING, "simulated")
          .ready(true)
          .timeline(1)
          .postgres("17")
          .synchronousCommit("remote_apply")
          .starts(1)
          .build();
    }

    CompletionStage<Map<MemberId, Answer>> ask(Set<MemberId> whom, Request request) {
      return ScatterGather.ask(asking.join(), whom, request, Duration.ofSeconds(1));
    }

    @Override
    public CompletionStage<Map<MemberId, Answer.Known>> inquire(Duration deadline) {
      return ask(members.members(), new Request.Inquire())
          .thenApply(
              all ->
                  all.entrySet().stream()
                      .filter(each -> each.getValue() instanceof Answer.Known)
                      .collect(
                          Collectors.toMap(
                              Map.Entry::getKey, each -> (Answer.Known) each.getValue())));
    }

    @Override
    public CompletionStage<Map<MemberId, Answer>> claim(long number, Duration deadline) {
      return ask(members.members(), new Request.ClaimRing(number));
    }

    @Override
    public void lost(Set<MemberId> lost) {}

    @Override
    public void ring(long number) {
      witness.join().tell(new Witness.JoinedRing(number));
    }

    @Override
    public void started(ActorSystem<?> ring) {
      this.ring = ring;
    }

    @Override
    public void stopping() {}

    boolean isInWholeRing() {
      if (ring == null) {
        return false;
      }
      var state = Cluster.get(ring).state();
      return state.unreachable().isEmpty()
          && state.members().count(it -> it.status() == org.apache.pekko.cluster.MemberStatus.up())
              == 3;
    }

    /**
     * Requests votes like {@code VoteRound}: after three quarters of the lease, only if its own
     * witness would vote, and again if an answer takes too long.
     */
    void takeOver(long silentSince) throws InterruptedException {
      Thread.sleep(Duration.ofNanos(silentSince + LEASE.toNanos() / 4 * 3 - System.nanoTime()));
      while (!isElected(silentSince + Request.Heartbeat.withClockMargin(LEASE.toNanos()))) {
        Thread.sleep(AGAIN);
      }
      ClusterState state = state(new Epoch(epochs.get()));
      if (!(ask(new Request.RecordClusterState(state), Duration.ofMinutes(1).toNanos())
          instanceof Answer.ClusterStateRecorded)) {
        throw new IllegalStateException("the arbiter did not record " + state);
      }
    }

    /** Returns the state of a cluster that has an in-sync standby and has failed over once. */
    ClusterState state(Epoch epoch) {
      MemberId me = members.me();
      MemberId other = new MemberId(me.name().equals("pg-1") ? "pg-2" : "pg-1");
      return new ClusterState(
          epoch,
          1,
          me,
          Optional.of(new Copy(me, "00000000000000aa")),
          new InSyncSet(List.of(new Copy(other, "00000000000000bb")), 1),
          Optional.of("7300000000000000001"),
          List.of(new PromotionRecord(epoch, other, 2, new Lsn(0x2000000))),
          false,
          Voters.of(members.memberList().names()),
          Optional.empty(),
          Optional.empty());
    }

    boolean isElected(long held) throws InterruptedException {
      Epoch epoch = new Epoch(epochs.get() + 1);
      Answer answer =
          System.nanoTime() < held
              ? ask(new Request.PreVote(epoch), held - System.nanoTime())
              : null;
      Thread.sleep(Duration.ofNanos(held - System.nanoTime()));
      if (!(answer instanceof Answer.VoteGranted
          || ask(new Request.PreVote(epoch), patience(held)) instanceof Answer.VoteGranted)) {
        return false;
      }
      epochs.incrementAndGet();
      return ask(new Request.RequestVote(epoch), patience(held)) instanceof Answer.VoteGranted;
    }

    static long patience(long held) {
      return Math.clamp((System.nanoTime() - held) / 2, 3_000_000_000L, 10_000_000_000L);
    }

    /**
     * Repeats a request as real members do, and returns the arbiter's answer, or null after the
     * timeout.
     */
    Answer ask(Request request, long nanos) throws InterruptedException {
      long until = System.nanoTime() + nanos;
      requests
          .join()
          .tell(new RetryingRequest.Send(new Effect.Ask(++round, Set.of(ARBITER), request)));
      Event.Answered next;
      do {
        next = answers.poll(until - System.nanoTime(), TimeUnit.NANOSECONDS);
      } while (next != null && next.round() != round);
      return next == null ? null : next.answer();
    }

    /** Requests the status of all members periodically, as a real member does to find problems. */
    void watch() {
      long period = FindingsWatch.PERIOD.toNanos();
      Runnable look =
          () -> peers.join().send(ARBITER, new Request.ReportStatus(), 0, system.ignoreRef());
      TIMER.scheduleAtFixedRate(
          look, ThreadLocalRandom.current().nextLong(period), period, TimeUnit.NANOSECONDS);
    }

    /** Sends heartbeats. Every second one also goes to the arbiter. */
    void lead() {
      Epoch epoch = new Epoch(epochs.get());
      Runnable beat =
          () -> {
            lastHeartbeat = System.nanoTime();
            if (++sequence % 2 == 0) {
              peers
                  .join()
                  .send(
                      ARBITER,
                      new Request.Heartbeat(epoch, 1, sequence, LEASE.toNanos()),
                      sequence,
                      system.ignoreRef());
            }
          };
      sequence = ThreadLocalRandom.current().nextInt(2);
      long period = HEARTBEAT.toNanos();
      // Use only 50 start times within the period, so that this process wakes less often.
      long first =
          ThreadLocalRandom.current().nextInt(50) * period / 50
              + period
              - Math.floorMod(System.nanoTime(), period);
      heartbeats = TIMER.scheduleAtFixedRate(beat, first, period, TimeUnit.NANOSECONDS);
    }
  }

  static Sham[] cluster(Path folder, int number, Config transport, boolean gossip)
      throws Exception {
    int port = FIRST_PORT + number * PORTS;
    String name = "c-%04d".formatted(number);
    List<Member> members =
        List.of(
            member("pg-1", Member.Role.DATA, port),
            member("pg-2", Member.Role.DATA, port + 3),
            member("arbiter", Member.Role.ARBITER, port + 6));
    Path home = Files.createDirectories(folder.resolve(name));
    Authority authority = Authority.in(home.resolve("authority"), Instant.now());
    authority.issue(home.resolve("tls"), ARBITER, "127.0.0.1", Instant.now());
    authority.issue(home.resolve("tls-pg-1"), new MemberId("pg-1"), "127.0.0.1", Instant.now());
    authority.issue(home.resolve("tls-pg-2"), new MemberId("pg-2"), "127.0.0.1", Instant.now());
    Files.writeString(
        folder.resolve(name + ".conf"),
        "regent {\n  cluster = %s\n  listen = \"127.0.0.1\"\n  management.host = \"127.0.0.1\"\n  members = [\n    %s\n  ]\n}\n"
            .formatted(
                name, members.stream().map(Members::line).collect(Collectors.joining("\n    "))));
    MemberList all = new MemberList(members);
    AtomicLong epochs = new AtomicLong();
    return new Sham[] {
      new Sham(home, name, members.get(0), all, transport, gossip, epochs),
      new Sham(home, name, members.get(1), all, transport, gossip, epochs)
    };
  }

  public static void main(String... arguments) throws Exception {
    WithoutManifests.install();
    // The members use the shared arbiter's transport, but keep their own gossip interval.
    Config shared = ActorSystems.resource("shared.conf").withoutPath("pekko.cluster");
    List<Sham[]> clusters = new ArrayList<>();
    Semaphore starting = new Semaphore(STARTING);
    for (int number = 1; number <= Integer.parseInt(arguments[1]); number++) {
      starting.acquire();
      boolean gossip = number <= Integer.parseInt(arguments[2]);
      Config transport = gossip && arguments[3].equals("pekko") ? ConfigFactory.empty() : shared;
      Sham[] cluster = cluster(Path.of(arguments[0]), number, transport, gossip);
      clusters.add(cluster);
      CANDIDATES.submit(() -> begin(cluster, starting));
    }
    starting.acquire(STARTING);
    System.out.println("ready");
    for (int old = 0; System.in.read() >= 0; old = 1 - old) {
      long whole = clusters.stream().filter(Members::isWhole).count();
      if (whole < clusters.size()) {
        System.out.printf("only %d of %d rings are whole%n", whole, clusters.size());
      }
      System.out.println("elected " + replacePrimaries(clusters, old));
    }
    System.exit(0);
  }

  static boolean isWhole(Sham[] cluster) {
    return !cluster[0].gossip || (cluster[0].isInWholeRing() && cluster[1].isInWholeRing());
  }

  static boolean begin(Sham[] cluster, Semaphore starting) throws InterruptedException {
    while (!isWhole(cluster)) {
      Thread.sleep(500);
    }
    cluster[0].takeOver(cluster[1].lastHeartbeat);
    cluster[0].lead();
    cluster[0].watch();
    cluster[1].watch();
    // Otherwise the arbiter would keep forming rings for members that answer but never join.
    cluster[0].inquiries = cluster[1].inquiries = cluster[0].gossip;
    starting.release();
    return true;
  }

  static String replacePrimaries(List<Sham[]> clusters, int old) throws Exception {
    TIMER.submit(() -> clusters.forEach(cluster -> cluster[old].heartbeats.cancel(false))).get();
    List<Callable<Long>> elections = new ArrayList<>();
    for (Sham[] cluster : clusters) {
      elections.add(
          () -> {
            cluster[1 - old].takeOver(cluster[old].lastHeartbeat);
            long nanos = System.nanoTime() - cluster[old].lastHeartbeat;
            cluster[1 - old].lead();
            return nanos / 1_000_000;
          });
    }
    return CANDIDATES.invokeAll(elections).stream()
        .map(each -> each.resultNow().toString())
        .collect(Collectors.joining(" "));
  }
}
