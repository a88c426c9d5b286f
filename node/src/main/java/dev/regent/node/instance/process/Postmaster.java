package dev.regent.node.instance.process;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.instance.log.DamagedRecord;
import dev.regent.node.instance.log.ServerLog;
import dev.regent.node.jobs.PeriodicJob;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.LogLine;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.programs.SignalShell;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.ProcessStat;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import dev.regent.node.settings.syntax.Quoted;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Controls the postmaster, PostgreSQL's main process, which runs as a child of this process. If
 * this node crashes, the postmaster keeps running and the fence blocks clients. After the node
 * restarts, {@link #endOrphans} finds the old postmaster by its data directory and kills it.
 */
public final class Postmaster {
  private static final Logger LOG = LoggerFactory.getLogger("postgresql");

  private static final String HOT = "standby";
  private static final String READY = "ready";

  private final Path data;
  private final Commands commands;
  private final List<Runnable> exitListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<ProcessFailure>> complaintListeners = new CopyOnWriteArrayList<>();
  private final List<Runnable> replicationListeners = new CopyOnWriteArrayList<>();
  private final List<Consumer<LogLine>> logListeners = new CopyOnWriteArrayList<>();
  private final Set<Long> announced = new HashSet<>();
  private volatile Calls.Action beforeReload = () -> {};
  private volatile @Nullable RunningProgram process;
  private volatile BackgroundProcesses background = new BackgroundProcesses();
  private volatile @Nullable SignalShell signals;
  private volatile @Nullable ServerLog log;
  private volatile @Nullable CpuContention contention;

  /**
   * The process id of the last server that was seen to accept connections. It is cached, because a
   * server that accepts connections does so until it exits.
   */
  private volatile long hot;

  private volatile boolean isHotStandby = true;

  /** The lock file that the previous server left behind. */
  private volatile LockFile former = new LockFile(List.of());

  public Postmaster(Path data, Commands commands) {
    this.data = data;
    this.commands = commands;
  }

  public void onExit(Runnable listener) {
    exitListeners.add(listener);
  }

  public void onComplaint(Consumer<ProcessFailure> listener) {
    complaintListeners.add(listener);
  }

  public void onReplicationLogLine(Runnable listener) {
    replicationListeners.add(listener);
  }

  /** Calls the listener for every message, on the thread that reads the log. */
  public void onLogLine(Consumer<LogLine> listener) {
    logListeners.add(listener);
  }

  /** Why the running server has kept its TLS settings at the last reload; empty if it has not. */
  public Optional<String> tlsReloadFailure() {
    ServerLog current = log;
    return current == null || !runs() ? Optional.empty() : current.tlsReloadFailure();
  }

  public PeriodicJob.Plan logFilesJob() {
    return ServerLog.collectorJob(() -> Optional.ofNullable(log));
  }

  /** Sets an action that prepares the configuration files for each reload. */
  public void beforeReload(Calls.Action action) {
    beforeReload = action;
  }

  public boolean runs() {
    RunningProgram current = process;
    return current != null && current.isRunning();
  }

  /** Whether the server accepts sessions, according to its lock file. */
  public boolean acceptsConnections() {
    RunningProgram current = process;
    if (current == null || !current.isRunning()) {
      return false;
    }
    // With hot_standby = off, the lock file shows the status "standby", but the server accepts no
    // sessions.
    if (hot != current.pid()
        && (isHotStandby ? Set.of(HOT, READY) : Set.of(READY)).contains(status(current))) {
      hot = current.pid();
    }
    return hot == current.pid();
  }

  /** Records whether the next server accepts sessions during recovery. */
  public void expectHotStandby(boolean hotStandby) {
    isHotStandby = hotStandby;
  }

  private String status(RunningProgram of) {
    return LockFile.read(data).status(of.pid(), former);
  }

  /**
   * Sends SIGHUP, so that the server and its processes reload their configuration. Does not wait
   * for that.
   */
  public void reload() throws IOException, InterruptedException {
    long pid = runningPid();
    try {
      beforeReload.run();
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      // The reload must not be skipped, because it may be the one that blocks clients.
      LOG.warn("cannot check postgresql.conf for added lines: {}", Failures.describe(e));
    }
    Optional.ofNullable(log).ifPresent(ServerLog::beginReload);
    signal("HUP", pid);
  }

  /**
   * Promotes the server like {@code pg_promote}, but without a session: it creates the file {@code
   * promote} and sends SIGUSR1.
   *
   * <p>The file cannot promote a later server by accident. No server can start during this call,
   * and PostgreSQL deletes a leftover file when it starts.
   */
  public synchronized void promote(BooleanSupplier ordered)
      throws IOException, InterruptedException {
    if (!ordered.getAsBoolean()) {
      throw new SupersededException("the promotion");
    }
    long pid = runningPid();
    Files.writeString(data.resolve("promote"), "");
    signal("USR1", pid);
  }

  /**
   * Sends a signal through a shell that is already running. Starting a new process would take tens
   * of milliseconds, during which clients wait.
   */
  private void signal(String name, long pid) throws IOException, InterruptedException {
    SignalShell current = signals;
    if (current == null || !current.trySend(name, pid)) {
      Processes.signal(name, pid);
    }
  }

  /**
   * Starts the shell that sends signals. Each server gets a new one, because the previous shell may
   * have exited.
   */
  private void prepareSignals() {
    SignalShell former = signals;
    if (former != null) {
      former.close();
    }
    try {
      signals = SignalShell.start();
    } catch (IOException e) {
      signals = null;
      LOG.debug(
          "cannot start the shell that sends signals, so each signal starts a new process", e);
    }
  }

  /** The value of {@code unix_socket_directories} that {@link #start} sets. */
  public static String socketDirectories(Path sockets, List<Path> othersSockets) {
    return Stream.concat(Stream.of(sockets), othersSockets.stream())
        .map(folder -> Quoted.identifier(folder.toString()))
        .collect(Collectors.joining(","));
  }

  private long runningPid() {
    RunningProgram current = process;
    if (current == null || !current.isRunning()) {
      throw new PostgresException("PostgreSQL is not running");
    }
    return current.pid();
  }

  /** Whether the postmaster is suspended, for example by SIGSTOP. */
  public boolean isStopped() {
    RunningProgram current = process;
    return current != null && Processes.isStopped(current.pid());
  }

  /** Whether a process of the server is runnable, or waits for a disk or for memory. */
  public boolean isWorking() {
    return children()
        .anyMatch(child -> Set.of("R", "D").contains(ProcessStat.of(child.pid()).state()));
  }

  /** The running child processes. */
  public Stream<ProcessHandle> children() {
    RunningProgram current = process;
    return current == null ? Stream.empty() : current.children();
  }

  /** The children that serve no connection, and new ones whose type is not known yet. */
  public Stream<ProcessHandle> backgroundProcesses() {
    RunningProgram current = process;
    return current == null || !current.isRunning()
        ? Stream.empty()
        : background.of(current.pid()).stream();
  }

  /**
   * Starts the server. It does not accept sessions yet when this returns.
   *
   * @param ordered whether the start is still wanted. It is checked under the lock, so a concurrent
   *     stop either prevents the start or sees the new server
   * @param sockets the directory of this node's socket. It is set on the command line, which
   *     overrides every configuration file
   */
  public synchronized void start(BooleanSupplier ordered, Path sockets, List<Path> othersSockets)
      throws IOException, InterruptedException {
    if (contention != null) {
      contention.awaitEnd();
    }
    if (!ordered.getAsBoolean()) {
      throw new SupersededException("the start");
    }
    Program server =
        commands
            .program(
                List.of(
                    "postgres",
                    "-D",
                    data.toString(),
                    "-c",
                    "unix_socket_directories=" + socketDirectories(sockets, othersSockets)))
            .input(new byte[0])
            .output(Redirect.PIPE)
            .errorsToOutput();
    // The process id in an old lock file may now belong to a thread of this process, and PostgreSQL
    // would mistake that thread for a running server. PG_GRANDPARENT_PID makes it ignore the id.
    long stale = Processes.postmaster(data);
    if (stale > 0) {
      server.with(Map.of("PG_GRANDPARENT_PID", Long.toString(stale)));
    }
    ServerLog previous = log;
    if (previous != null) {
      previous.detach();
    }
    DamagedRecord replay = new DamagedRecord();
    ServerLog next = new ServerLog(data, line -> react(line, replay));
    LockFile.deleteEmpty(data);
    former = LockFile.read(data);
    hot = 0;
    RunningProgram started = server.start();
    synchronized (announced) {
      announced.remove(started.pid());
    }
    log = next;
    background = new BackgroundProcesses();
    process = started;
    prepareSignals();
    next.follow(started);
    contention = CpuContention.watch(started);
    Threads.virtual("postgresql's exit", () -> awaitExit(started));
  }

  /** {@link Process#onExit} would need a thread of the common pool, and all of them may be busy. */
  private void awaitExit(RunningProgram started) {
    try {
      started.awaitExit();
      announce(started);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /**
   * Notifies the exit listeners, once per process. {@link #kill} calls this before it returns, so
   * that listeners never learn of an exit after the next server has started.
   */
  private void announce(RunningProgram ended) {
    synchronized (announced) {
      if (!announced.add(ended.pid())) {
        return;
      }
      exitListeners.forEach(Postmaster::tell);
    }
  }

  /** The current server. Waits for a start that is in progress. */
  private synchronized @Nullable RunningProgram forked() {
    return process;
  }

  /** Sends SIGINT for a fast shutdown. Does not wait for the server to exit. */
  public void interrupt() throws IOException, InterruptedException {
    RunningProgram current = forked();
    if (current != null && current.isRunning()) {
      signal("INT", current.pid());
    }
  }

  /** Whether the server has exited, or does so within this time. */
  public boolean endsWithin(Duration time) throws InterruptedException {
    RunningProgram current = forked();
    return current == null || current.exitsWithin(time);
  }

  /**
   * Terminates connections that have not authenticated. A shutdown waits for such connections, and
   * they may never close while the firewall blocks their clients. They are recognized as child
   * processes that have not set a process title. Call this only after the shutdown checkpoint,
   * because until then such a child may also be a background process that is just starting.
   */
  public void terminateUnauthenticated() {
    children()
        .filter(child -> Processes.title(child).filter(ProcessTitles::isUnset).isPresent())
        .forEach(ProcessHandle::destroy);
  }

  /** The child processes whose titles match the pattern. */
  public Stream<ProcessHandle> childrenTitled(Pattern title) {
    return children().filter(child -> Processes.hasTitle(child, title));
  }

  public boolean hasChildTitled(Pattern title) {
    return childrenTitled(title).findAny().isPresent();
  }

  /** The titles of the child processes, as {@code ps} shows them. */
  public List<String> titles() {
    return children().flatMap(child -> Processes.title(child).stream()).toList();
  }

  /** Kills the server and all other processes of its data directory. */
  public void kill() throws Exception {
    RunningProgram current = forked();
    Processes.end(data);
    if (current != null) {
      current.exitsWithin(Duration.ofSeconds(1)); // After this wait, runs() returns false.
      announce(current);
    }
  }

  /** Kills the server without looking at the data directory, which may no longer exist. */
  public void killWithChildren() {
    RunningProgram current = forked();
    if (current != null) {
      children().forEach(ProcessHandle::destroyForcibly); // See Processes.kill for this order.
      current.killWithDescendants();
    }
  }

  /** Kills the server that an earlier run of this node left behind. */
  public void endOrphans() throws Exception {
    if (!runs() && Processes.any(data)) {
      LOG.warn(
          "PostgreSQL is still running in {} from before this node was restarted: stopping it",
          data);
      kill();
    }
  }

  /** Why the server has exited, according to its log. */
  public String lastLog() throws InterruptedException {
    ServerLog current = log;
    return current == null ? "" : current.reasonForExit();
  }

  private void react(LogLine line, DamagedRecord replay) {
    logListeners.forEach(each -> tell(() -> each.accept(line)));
    if (line.isOfReplication()) {
      replicationListeners.forEach(Postmaster::tell);
    }
    replay
        .recordAndClassify(line)
        .ifPresent(said -> complaintListeners.forEach(each -> tell(() -> each.accept(said))));
  }

  private static void tell(Runnable listener) {
    try {
      listener.run();
    } catch (RuntimeException e) {
      LOG.error("a listener failed", e);
    }
  }
}
