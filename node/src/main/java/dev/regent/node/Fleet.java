package dev.regent.node;

import dev.regent.node.cli.Regent;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.Durable;
import dev.regent.node.fleet.ClusterFile;
import dev.regent.node.fleet.ClusterFolder;
import dev.regent.node.fleet.FleetServer;
import dev.regent.node.fleet.Load;
import dev.regent.node.fleet.RecordLock;
import dev.regent.node.hooks.Systemd;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.LastCrash;
import dev.regent.node.runtime.LogQueue;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.witness.Journal;
import dev.regent.node.witness.Practice;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the arbiters of many clusters in this process, one for each file of a folder. Files may come
 * and go meanwhile; each change concerns its own cluster only.
 */
final class Fleet {
  private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

  /** Without a notice of the file system, which some have none of. */
  private static final int LOOK_SECONDS = 10;

  /** A file that was noticed may not be complete yet. */
  private static final long SETTLED_MILLIS = 200;

  /** So many start at the same time; each needs a processor. */
  private static final int STARTS = 2;

  /** Elections played for each cluster. With a thousand, the JVM compiles all that they need. */
  private static final int PRACTICE_EACH = 15;

  private final ClusterFolder folder;

  private final Journal journal;
  private final FleetOverview overview;
  private final Practice practice = new Practice(Path.of("/dev/shm"));
  private final Load load = new Load(EventLoop::processorNanos);
  private final ExecutorService starts =
      Executors.newFixedThreadPool(STARTS, Thread.ofPlatform().daemon().name("start").factory());
  private final SortedMap<String, Seat> seats = new TreeMap<>();
  private final Map<String, String> refused = new TreeMap<>();
  private Map<String, Map<String, Object>> seen = new HashMap<>();
  private boolean closed;

  private Fleet(ClusterFolder folder) {
    this.folder = folder;
    this.journal = Journal.in(folder.journal());
    this.overview = new FleetOverview(folder, load, this::all, this::refusals);
  }

  /**
   * Runs the arbiters until the process is stopped. Blocks.
   *
   * @param page where all clusters are shown
   * @return the exit status
   */
  static int run(ClusterFolder folder, InetSocketAddress page)
      throws IOException, InterruptedException {
    Thread.ofPlatform().daemon().start(LastCrash::report);
    LOG.info(
        "arbiter of the clusters in {}: regent {}, Java {}",
        folder.path(),
        Regent.version(),
        Runtime.version());
    RecordLock lock =
        RecordLock.take(folder.lock())
            .orElseThrow(
                () ->
                    new IOException(
                        "another process is the arbiter of the clusters in " + folder.path()));
    Fleet fleet = new Fleet(folder);
    Systemd systemd = Systemd.ofProcess();
    try (lock;
        WatchService changes = folder.path().getFileSystem().newWatchService();
        FleetServer server = FleetServer.open(page, fleet.overview::status, fleet.load)) {
      LOG.info("all clusters are shown at http://{}:{}/", page.getHostString(), server.port());
      fleet.journal.begin(); // Not before: an attempt that finds the port taken leaves no file.
      Durable.write(folder.page(), MemberRow.address(near(page), server.port()));
      folder
          .path()
          .register(
              changes,
              StandardWatchEventKinds.ENTRY_CREATE,
              StandardWatchEventKinds.ENTRY_MODIFY,
              StandardWatchEventKinds.ENTRY_DELETE);
      Runtime.getRuntime()
          .addShutdownHook(
              new Thread(
                  () -> {
                    systemd.stopping();
                    fleet.close();
                    LogQueue.drain();
                    Runtime.getRuntime().halt(ExitStatus.OK);
                  },
                  "stop"));
      fleet.look();
      systemd.ready();
      Thread.ofPlatform().daemon().start(fleet::sweep); // A cluster's disk may hang.
      while (true) {
        WatchKey noticed = changes.poll(LOOK_SECONDS, TimeUnit.SECONDS);
        if (noticed != null) {
          Thread.sleep(SETTLED_MILLIS);
          noticed.pollEvents();
          noticed.reset();
        }
        fleet.look();
        fleet.journal.restore();
        fleet.overview.watch();
        fleet.practise();
      }
    }
  }

  /** Where the page is asked on this very machine. */
  private static String near(InetSocketAddress page) {
    return page.getAddress().isAnyLocalAddress() ? "127.0.0.1" : page.getHostString();
  }

  private void sweep() {
    try {
      Set<Path> witnesses = new HashSet<>(folder.witnesses());
      all().forEach(seat -> witnesses.add(seat.cluster().settings().witnessDirectory()));
      journal.sweep(witnesses);
    } catch (IOException | IllegalStateException e) {
      LOG.warn("old files in {} are not deleted: {}", folder.journal(), e.getMessage());
    }
  }

  /** Has the JVM ready for as many elections as there may be at once. */
  private void practise() {
    List<ActorSystem<?>> running = all().stream().flatMap(it -> it.control().stream()).toList();
    try {
      if (!running.isEmpty()) {
        practice.upTo(running.size() * PRACTICE_EACH, running.getFirst());
      }
    } catch (IOException | RuntimeException e) { // The first elections just take longer.
      LOG.debug("cannot practise elections", e);
    }
  }

  /** Compares the folder with what runs. */
  private void look() {
    SortedMap<String, Map<String, Object>> now;
    try {
      now = folder.versions();
    } catch (IOException e) {
      LOG.error("cannot read {}, so no cluster comes or goes: {}", folder.path(), e.toString());
      return;
    }
    List<String> gone = new ArrayList<>(seen.keySet());
    gone.removeAll(now.keySet());
    gone.forEach(this::leave);
    for (Map.Entry<String, Map<String, Object>> file : now.entrySet()) {
      // One that was refused may fit by now, because another has changed.
      if (!file.getValue().equals(seen.get(file.getKey())) || refused.containsKey(file.getKey())) {
        new ClusterLog(file.getKey()).wrap(() -> take(file.getKey())).run();
      }
    }
    seen = now;
  }

  /** Begins with a cluster, or uses its changed file. */
  private void take(String name) {
    ClusterFile file;
    try {
      file = folder.read(name);
    } catch (SettingsException e) {
      refuse(name, String.valueOf(e.getMessage()));
      return;
    }
    Optional<Seat> running = seat(name);
    if (running.filter(seat -> seat.cluster().settings().equals(file.settings())).isPresent()) {
      refused.remove(name);
      return;
    }
    Optional<String> obstacle =
        all().stream()
            .filter(seat -> !seat.cluster().name().equals(name))
            .flatMap(seat -> file.conflictWith(seat.cluster()).stream())
            .findFirst()
            // Those that run already must not suffer.
            .or(
                () ->
                    running.isPresent()
                        ? Optional.empty()
                        : load.excess().or(() -> Load.excessOf(all().size())));
    if (obstacle.isPresent()) {
      refuse(name, obstacle.get());
      return;
    }
    running.ifPresent(
        seat -> {
          LOG.info("its configuration has changed: starting its arbiter again");
          close(seat);
        });
    synchronized (seats) {
      refused.remove(name);
      if (!closed) {
        seats.put(name, Seat.open(file, starts, journal));
      }
    }
  }

  /** A running arbiter goes on with the file that it has read before. */
  private void refuse(String name, String reason) {
    synchronized (seats) {
      if (!reason.equals(refused.put(name, reason))) {
        LOG.error("{}: {}", folder.file(name), reason);
      }
    }
  }

  private void leave(String name) {
    synchronized (seats) {
      refused.remove(name);
    }
    seat(name).ifPresent(seat -> new ClusterLog(name).wrap(() -> end(name, seat)).run());
  }

  private void end(String name, Seat seat) {
    LOG.info("its configuration is gone: ending its arbiter");
    close(seat);
    synchronized (seats) {
      seats.remove(name);
    }
  }

  private Optional<Seat> seat(String name) {
    synchronized (seats) {
      return Optional.ofNullable(seats.get(name));
    }
  }

  private List<Seat> all() {
    synchronized (seats) {
      return List.copyOf(seats.values());
    }
  }

  private Map<String, String> refusals() {
    synchronized (seats) {
      return Map.copyOf(refused);
    }
  }

  private static void close(Seat seat) {
    try {
      seat.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends all arbiters at the same time. */
  private void close() {
    synchronized (seats) {
      closed = true;
    }
    List<Seat> ending = all();
    CountDownLatch ended = new CountDownLatch(ending.size());
    for (Seat seat : ending) {
      Thread.startVirtualThread(
          () -> {
            close(seat);
            ended.countDown();
          });
    }
    try {
      if (!ended.await(LOOK_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("{} arbiters did not end in time", ended.getCount());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
