package dev.regent.node.addon.fleet.process;

import dev.regent.node.addon.fleet.clusters.ClusterFile;
import dev.regent.node.addon.fleet.clusters.ClusterFiles;
import dev.regent.node.addon.fleet.clusters.RecordLock;
import dev.regent.node.addon.fleet.journal.ElectionWarmUp;
import dev.regent.node.addon.fleet.journal.Journal;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.Regent;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.disk.Durable;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.observation.hooks.Systemd;
import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.EventLoop;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.LastCrash;
import dev.regent.node.runtime.LogQueue;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.SettingsException;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.nio.file.StandardWatchEventKinds;
import java.nio.file.WatchKey;
import java.nio.file.WatchService;
import java.time.Duration;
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
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The shared arbiter: runs one arbiter for each configuration file in a directory, all in this
 * process. Files can be added, changed and removed at run time, and each change affects only its
 * own cluster.
 */
public final class SharedArbiter {
  private static final Logger LOG = LoggerFactory.getLogger(SharedArbiter.class);

  /** How often the directory is scanned, because some file systems send no change notifications. */
  private static final int SCAN_INTERVAL_SECONDS = 10;

  /** The wait after a change notification, because the file may still be incomplete. */
  private static final long DEBOUNCE_MILLIS = 200;

  /** Starting an arbiter is CPU-bound, so only this many start at the same time. */
  private static final int PARALLEL_STARTS = 2;

  /**
   * How many elections are simulated per cluster to warm up the JVM. With a thousand clusters, the
   * total is enough for the JIT compiler to compile all election code.
   */
  private static final int WARMUP_ELECTIONS_PER_CLUSTER = 15;

  private static final int STOP_TIMEOUT_SECONDS = 10;
  private final ClusterFiles folder;

  private final Journal journal;
  private final List<AddOn> addOns;
  private final FleetOverview overview;
  private final ElectionWarmUp electionWarmUp = new ElectionWarmUp(Path.of("/dev/shm"));
  private final ResourceMonitor load = new ResourceMonitor(EventLoop::processorNanos);
  private final ExecutorService starts =
      Threads.boundedPool("start", PARALLEL_STARTS, Duration.ofMinutes(1));
  private final SortedMap<String, ClusterSupervisor> supervisors = new TreeMap<>();
  private final Map<String, String> refused = new TreeMap<>();
  private Map<String, Map<String, Object>> seen = new HashMap<>();
  private boolean closed;

  private SharedArbiter(ClusterFiles folder, List<AddOn> addOns) {
    this.addOns = addOns;
    this.folder = folder;
    this.journal = Journal.in(folder.journal());
    this.overview = new FleetOverview(folder, load, this::all, this::refusals);
  }

  /**
   * Runs the arbiters until the process is stopped. Blocks.
   *
   * @param page the listen address of the web UI
   * @return the exit status
   */
  public static int run(ClusterFiles folder, InetSocketAddress page, List<AddOn> addOns)
      throws IOException, InterruptedException {
    WithoutManifests.install();
    Threads.platform("last crash", LastCrash::report);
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
                        "another arbiter process is already running for the clusters in "
                            + folder.path()));
    SharedArbiter fleet = new SharedArbiter(folder, addOns);
    Systemd systemd = Systemd.ofProcess();
    try (lock;
        WatchService changes = folder.path().getFileSystem().newWatchService();
        FleetServer server = FleetServer.open(page, fleet.overview::status, fleet.load)) {
      LOG.info("all clusters are shown at http://{}:{}/", page.getHostString(), server.port());
      // Create the journal only after binding the port, so that a failed start leaves no file
      // behind.
      fleet.journal.begin();
      Environment.ofProcess().start(folder.path());
      Durable.write(folder.page(), MemberRow.address(localHost(page), server.port()));
      folder
          .path()
          .register(
              changes,
              StandardWatchEventKinds.ENTRY_CREATE,
              StandardWatchEventKinds.ENTRY_MODIFY,
              StandardWatchEventKinds.ENTRY_DELETE);
      Threads.onShutdown(
          "stop",
          () -> {
            systemd.stopping();
            fleet.close();
            Environment.ofProcess().awaitSaved(Duration.ofSeconds(1));
            LogQueue.drain();
            Runtime.getRuntime().halt(ExitStatus.OK);
          });
      fleet.scan();
      systemd.ready();
      // Old journals are deleted on a separate thread, because a cluster's disk may hang.
      Threads.platform("sweep", fleet::sweep);
      while (true) {
        WatchKey noticed = changes.poll(SCAN_INTERVAL_SECONDS, TimeUnit.SECONDS);
        if (noticed != null) {
          Deadline.pause(Duration.ofMillis(DEBOUNCE_MILLIS));
          noticed.pollEvents();
          noticed.reset();
        }
        fleet.scan();
        fleet.journal.restore();
        fleet.overview.watch();
        fleet.warmUp();
      }
    }
  }

  /** Returns the address at which local commands can reach the web UI. */
  private static String localHost(InetSocketAddress page) {
    return page.getAddress().isAnyLocalAddress() ? "127.0.0.1" : page.getHostString();
  }

  private void sweep() {
    try {
      Set<Path> witnesses = new HashSet<>(folder.witnesses());
      all()
          .forEach(supervisor -> witnesses.add(supervisor.cluster().settings().witnessDirectory()));
      journal.sweep(witnesses);
    } catch (IOException | IllegalStateException e) {
      LOG.warn("cannot delete old journals in {}: {}", folder.journal(), Failures.describe(e));
    }
  }

  /** Warms up the JVM for the worst case, in which all clusters hold an election at once. */
  private void warmUp() {
    List<ActorSystem<?>> running = all().stream().flatMap(it -> it.control().stream()).toList();
    try {
      if (!running.isEmpty()) {
        electionWarmUp.upTo(running.size() * WARMUP_ELECTIONS_PER_CLUSTER, running.getFirst());
      }
      // Without the warm-up, the first elections are merely slower.
    } catch (IOException | RuntimeException e) {
      LOG.debug("cannot warm up with simulated elections", e);
    }
  }

  /** Starts, restarts and stops arbiters to match the files in the directory. */
  private void scan() {
    SortedMap<String, Map<String, Object>> now;
    try {
      now = folder.versions();
    } catch (IOException e) {
      LOG.error(
          "cannot read {}, so added and removed clusters are not noticed: {}",
          folder.path(),
          Failures.describe(e));
      return;
    }
    List<String> gone = new ArrayList<>(seen.keySet());
    gone.removeAll(now.keySet());
    gone.forEach(this::leave);
    for (Map.Entry<String, Map<String, Object>> file : now.entrySet()) {
      // Retry a rejected file even if it is unchanged. The cluster that it conflicted with may have
      // changed.
      if (!file.getValue().equals(seen.get(file.getKey())) || refused.containsKey(file.getKey())) {
        new ClusterLog(file.getKey()).wrap(() -> startOrReload(file.getKey())).run();
      }
    }
    seen = now;
  }

  /** Starts a cluster's arbiter, or restarts it if its configuration has changed. */
  private void startOrReload(String name) {
    ClusterFile file;
    try {
      file = folder.read(name);
    } catch (SettingsException e) {
      refuse(name, String.valueOf(e.getMessage()));
      return;
    }
    Optional<ClusterSupervisor> running = supervisor(name);
    if (running
        .filter(supervisor -> supervisor.cluster().settings().equals(file.settings()))
        .isPresent()) {
      refused.remove(name);
      return;
    }
    Optional<String> obstacle =
        all().stream()
            .filter(supervisor -> !supervisor.cluster().name().equals(name))
            .flatMap(supervisor -> file.conflictWith(supervisor.cluster()).stream())
            .findFirst()
            // Reject a new cluster if the process has no capacity for it.
            .or(
                () ->
                    running.isPresent()
                        ? Optional.empty()
                        : load.excess().or(() -> ResourceMonitor.excessOf(all().size())));
    if (obstacle.isPresent()) {
      refuse(name, obstacle.get());
      return;
    }
    running.ifPresent(
        supervisor -> {
          LOG.info("the cluster's configuration has changed: restarting its arbiter");
          close(supervisor);
        });
    synchronized (supervisors) {
      refused.remove(name);
      if (!closed) {
        supervisors.put(name, ClusterSupervisor.open(file, starts, journal, addOns));
      }
    }
  }

  /** Logs why a file was rejected. A running arbiter keeps its previous configuration. */
  private void refuse(String name, String reason) {
    synchronized (supervisors) {
      if (!reason.equals(refused.put(name, reason))) {
        LOG.error("{}: {}", folder.file(name), reason);
      }
    }
  }

  private void leave(String name) {
    synchronized (supervisors) {
      refused.remove(name);
    }
    supervisor(name)
        .ifPresent(supervisor -> new ClusterLog(name).wrap(() -> end(name, supervisor)).run());
  }

  private void end(String name, ClusterSupervisor supervisor) {
    LOG.info("the cluster's configuration was removed: stopping its arbiter");
    close(supervisor);
    synchronized (supervisors) {
      supervisors.remove(name);
    }
  }

  private Optional<ClusterSupervisor> supervisor(String name) {
    synchronized (supervisors) {
      return Optional.ofNullable(supervisors.get(name));
    }
  }

  private List<ClusterSupervisor> all() {
    synchronized (supervisors) {
      return List.copyOf(supervisors.values());
    }
  }

  private Map<String, String> refusals() {
    synchronized (supervisors) {
      return Map.copyOf(refused);
    }
  }

  private static void close(ClusterSupervisor supervisor) {
    try {
      supervisor.close();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops all arbiters in parallel. */
  private void close() {
    synchronized (supervisors) {
      closed = true;
    }
    List<ClusterSupervisor> ending = all();
    CountDownLatch ended = new CountDownLatch(ending.size());
    for (ClusterSupervisor supervisor : ending) {
      Threads.virtual(
          "stop",
          () -> {
            close(supervisor);
            ended.countDown();
          });
    }
    try {
      if (!ended.await(STOP_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("{} arbiters did not stop in time", ended.getCount());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
