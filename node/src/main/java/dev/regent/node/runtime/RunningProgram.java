package dev.regent.node.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A started {@code Program}. Its methods may be called from any thread. */
public final class RunningProgram implements AutoCloseable {
  /** How a program is asked to stop. */
  enum Stop {
    /** The program is not asked, and is killed when it is closed. */
    NONE,
    TERMINATE,
    CLOSE_INPUT
  }

  private final Process process;
  private final Stop stop;
  private final Duration stopTimeout;
  private final Duration outputGrace;
  private final List<Thread> readers = new CopyOnWriteArrayList<>();
  private final List<ProcessHandle> killed = new CopyOnWriteArrayList<>();
  private volatile @Nullable Thread workerWatch;
  private volatile boolean wasStopped;

  RunningProgram(Process process, Stop stop, Duration stopTimeout, Duration outputGrace) {
    this.process = process;
    this.stop = stop;
    this.stopTimeout = stopTimeout;
    this.outputGrace = outputGrace;
  }

  /** Kills the workers as soon as the program has exited, unless it has succeeded on its own. */
  void watchWorkers() {
    workerWatch =
        Threads.platform(
            "program's workers",
            () -> {
              try {
                if (process.waitFor() != 0 || wasStopped) {
                  Workers.killSession(process.pid());
                }
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
              }
            });
  }

  /** Writes the whole input in the background, because the program may never read it. */
  void sendAndClose(byte[] input) {
    Runnable write =
        () -> {
          try (OutputStream stream = process.getOutputStream()) {
            stream.write(input);
          } catch (IOException e) {
            // The program has exited without reading its input. Its exit status says why.
          }
        };
    if (input.length == 0) {
      write.run();
    } else {
      Threads.platform("program's input", write);
    }
  }

  /** Passes the standard output, which must be a pipe, to the reader on a thread with this name. */
  public void read(String thread, Output reader) {
    read(thread, process.getInputStream(), reader);
  }

  void read(String thread, InputStream stream, Output reader) {
    readers.add(
        Threads.platform(
            thread,
            () -> {
              try (stream) {
                reader.read(stream);
              } catch (IOException e) {
                // The pipe is closed now. The program's next write fails, and its exit status
                // reports that failure.
              }
            }));
  }

  /** Writes to the program's standard input. */
  public void send(String text) throws IOException {
    process.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    process.getOutputStream().flush();
  }

  public void closeInput() throws IOException {
    process.getOutputStream().close();
  }

  public long pid() {
    return process.pid();
  }

  public boolean isRunning() {
    return process.isAlive();
  }

  /** Lists the child processes, which reads all of {@code /proc}. */
  public Stream<ProcessHandle> children() {
    // The ID of an exited process may have been reused.
    return isRunning() ? process.children() : Stream.empty();
  }

  /** Returns the exit status of a program that has exited. */
  public int status() {
    return process.exitValue();
  }

  /** Whether the program has exited, or does so within this time. Does not wait for its output. */
  public boolean exitsWithin(Duration time) throws InterruptedException {
    return process.waitFor(time.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** Waits for a server that may run forever, and returns its exit status. */
  public int awaitExit() throws InterruptedException {
    return process.waitFor();
  }

  /** Waits until the program has exited and its output is read. Returns whether it has exited. */
  public boolean await(Duration limit) throws InterruptedException {
    if (!exitsWithin(limit)) {
      return false;
    }
    for (Thread reader : readers) {
      reader.join(outputGrace);
    }
    return true;
  }

  /** Kills only the program itself, and closes its pipes. Neither waits nor reads {@code /proc}. */
  public void kill() {
    process.destroyForcibly();
  }

  /** Kills the program and its descendants, without waiting for them. */
  public void killWithDescendants() {
    if (isRunning()) {
      List<ProcessHandle> all =
          Stream.concat(Stream.of(process.toHandle()), process.descendants()).toList();
      killed.addAll(all);
      all.forEach(ProcessHandle::destroyForcibly);
    }
  }

  /** Asks the program to stop in the way that its description names, without waiting for it. */
  public void stop() {
    if (!isRunning()) {
      return;
    }
    wasStopped = true;
    if (stop == Stop.CLOSE_INPUT) {
      sendAndClose(new byte[0]);
    } else if (stop == Stop.TERMINATE) {
      process.destroy();
    }
  }

  /**
   * Stops the program, and kills it if it does not exit in time. Returns when the program and its
   * workers have exited, even if this thread is interrupted, so that their files can be deleted.
   */
  @Override
  public void close() {
    stop();
    Deadline graceful = Deadline.after(stopTimeout);
    Deadline.despiteInterrupts(() -> end(graceful));
  }

  private boolean end(Deadline graceful) throws InterruptedException {
    if (!exitsWithin(graceful.remaining())) {
      killWithDescendants();
    }
    Workers.awaitExit(killed);
    Thread watch = workerWatch;
    if (watch != null) {
      watch.join(Workers.KILL_TIMEOUT);
    }
    return true;
  }
}
