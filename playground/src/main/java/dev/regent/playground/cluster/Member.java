package dev.regent.playground.cluster;

import dev.regent.playground.machine.MachineException;
import dev.regent.playground.machine.Signals;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A member that runs as a separate process. */
public final class Member {
  private static final Duration STOP_TIMEOUT = Duration.ofMinutes(2);
  private static final int LAST_LINES = 25;

  private final MemberAddress member;
  private final Path folder;
  private final List<String> command;
  private @Nullable Process process;

  /** Whether the member is expected to be running. */
  private boolean wanted;

  private boolean closed;

  Member(MemberAddress member, Path folder, List<String> command) {
    this.member = member;
    this.folder = folder;
    this.command = List.copyOf(command);
  }

  /** Returns the member's name in the configuration. */
  public String name() {
    return member.name();
  }

  /** Whether this is a data member. */
  public boolean holdsData() {
    return member.data();
  }

  MemberAddress address() {
    return member;
  }

  /** Returns the address for PostgreSQL clients, as {@code host:port}. */
  public String postgresAddress() {
    return "127.0.0.1:" + member.postgresPort();
  }

  /** Returns the address of the member's HTTP API and web UI. */
  public String managementAddress() {
    return "127.0.0.1:" + member.managementPort();
  }

  /** Returns the member's log file. */
  public Path log() {
    return folder.resolve(name() + ".log");
  }

  /**
   * Returns PostgreSQL's log file. The file is in the member's own folder, because the member's
   * user cannot write anywhere else.
   */
  public Path postgresLog() {
    return home().resolve("postgresql.log");
  }

  private Path home() {
    return folder.resolve(name());
  }

  /** Whether the member's node is running. */
  public synchronized boolean runs() {
    return process != null && process.isAlive();
  }

  /**
   * Starts the member, without waiting until it has joined the cluster. Fails after {@link #close}.
   */
  public synchronized void start() {
    if (closed || runs()) {
      throw new MachineException(name() + (closed ? " has been closed" : " is already running"));
    }
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .redirectErrorStream(true)
            .redirectInput(Path.of("/dev/null").toFile())
            .redirectOutput(Redirect.appendTo(log().toFile()));
    Map<String, String> environment = builder.environment();
    environment.keySet().retainAll(Set.of("PATH", "TZ", "REGENT_LOG_LEVEL"));
    environment.put("REGENT_MEMBER", name());
    environment.put("REGENT_POSTGRES_LOG", postgresLog().toString());
    builder.directory(Path.of("/").toFile());
    try {
      process = builder.start();
      wanted = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Stops the member gracefully and waits until it has exited. A primary hands over first. */
  public void stop() {
    Process running = release();
    running.destroy();
    try {
      if (!running.waitFor(STOP_TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new MachineException(
            name() + " has not stopped within " + STOP_TIMEOUT.toSeconds() + " s");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Kills the node, the guard and PostgreSQL with SIGKILL, as if the machine had failed. */
  public void kill() {
    Process running = release();
    Signals.kill(running.toHandle());
    running.onExit().join(); // Otherwise Java may report for a moment that the process still runs.
  }

  /** Kills the member if it runs. It cannot be started again. */
  synchronized void close() {
    closed = true;
    if (runs()) {
      kill();
    }
  }

  /** Kills only the postmaster, with SIGKILL. */
  public void crashPostgres() {
    Signals.send("KILL", runningPostmaster().pid());
  }

  ProcessHandle runningPostmaster() {
    return postmaster()
        .orElseThrow(() -> new MachineException(name() + " has no running PostgreSQL"));
  }

  /** Suspends only the node. PostgreSQL keeps running. */
  public void freeze() {
    Signals.send("STOP", running().pid());
  }

  /** Resumes a node that {@link #freeze} suspended. */
  public void thaw() {
    Signals.send("CONT", running().pid());
  }

  /** Throws if the member has exited unexpectedly. */
  public void failIfExited() {
    Optional<String> why = exitMessage();
    if (why.isPresent()) {
      throw new ClusterException(why.get());
    }
  }

  /** Describes the member's exit if it was unexpected; otherwise empty. */
  synchronized Optional<String> exitMessage() {
    if (!wanted || process == null || process.isAlive()) {
      return Optional.empty();
    }
    return Optional.of(
        "%s exited unexpectedly with status %d; its log ends:%n%s"
            .formatted(name(), process.exitValue(), logTail()));
  }

  /** Returns the last lines of the log, or an empty string if the member never ran. */
  String logTail() {
    try {
      List<String> said = Files.exists(log()) ? Files.readAllLines(log()) : List.of();
      return String.join("\n", said.subList(Math.max(0, said.size() - LAST_LINES), said.size()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns the postmaster, which is a child of the node. This method recognizes it by its
   * command-line arguments. A postmaster that was killed while the node was suspended is therefore
   * not found: it remains as a zombie process, which has no arguments.
   */
  Optional<ProcessHandle> postmaster() {
    String data = home().resolve("data").toString();
    return running()
        .children()
        .filter(
            child ->
                child
                    .info()
                    .arguments()
                    .map(words -> List.of(words).indexOf(data) == 1) // The argument after -D.
                    .orElse(false))
        .findFirst();
  }

  private synchronized Process release() {
    Process running = running();
    wanted = false;
    return running;
  }

  synchronized Process running() {
    if (process == null || !process.isAlive()) {
      throw new MachineException(exitMessage().orElse(name() + " is not running"));
    }
    return process;
  }
}
