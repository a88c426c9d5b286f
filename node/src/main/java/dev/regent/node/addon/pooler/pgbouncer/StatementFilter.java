package dev.regent.node.addon.pooler.pgbouncer;

import dev.regent.node.addon.pooler.filter.FilterMain;
import dev.regent.node.addon.pooler.filter.FilterSettings;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.OwnCode;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.io.IOException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Starts and stops the {@link FilterMain filter's process}, or takes over one that an earlier
 * {@code regent pooler} has started. Only {@link #stop} may be called from another thread.
 */
final class StatementFilter {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private final PoolerSettings settings;
  private volatile @Nullable RunningProgram process;
  private volatile boolean isStopped;

  StatementFilter(PoolerSettings settings) {
    this.settings = settings;
  }

  /**
   * Starts the filter unless it is running, and waits until it accepts connections. The filter's
   * settings file must exist.
   */
  void ensureRunning() throws IOException, InterruptedException {
    if (isStopped || isListening()) {
      return;
    }
    RunningProgram current = process;
    if (current == null || !current.isRunning()) {
      current = start();
      process = current;
    }
    Deadline deadline = Deadline.after(START_TIMEOUT);
    while (!isListening()) {
      if (current.exitsWithin(POLL_INTERVAL) || deadline.hasPassed()) {
        throw new IOException("the statement filter did not start: see its messages above");
      }
    }
  }

  /** Stops the filter, which closes PgBouncer's server connections. */
  void stop() {
    isStopped = true;
    try (SocketChannel channel = connect()) {
      channel.write(ByteBuffer.allocate(Integer.BYTES).putInt(0, FilterMain.EXIT));
    } catch (IOException e) {
      RunningProgram starting = process;
      if (starting != null) {
        starting.kill();
      }
    }
  }

  private boolean isListening() {
    try (SocketChannel channel = connect()) {
      return channel.isConnected();
    } catch (IOException e) {
      return false;
    }
  }

  private SocketChannel connect() throws IOException {
    return SocketChannel.open(
        UnixDomainSocketAddress.of(settings.filter().resolve(FilterSettings.SOCKET)));
  }

  /**
   * Starts the filter's JVM. Unlike Regent's other processes, it keeps the optimizing C2 compiler
   * enabled, because TLS is slow without that compiler.
   */
  private RunningProgram start() throws IOException {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-XX:+ExitOnOutOfMemoryError",
            "-Xms16m",
            "-Xmx512m",
            "-Xss256k",
            "-cp",
            OwnCode.path().toString(),
            FilterMain.class.getName(),
            settings.filter().toString());
    return settings.withLog(Program.of(command).unprivileged()).start();
  }
}
