package dev.regent.node.postgres.programs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.testing.Await;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uses a process with PostgreSQL's name that runs in a fake data directory. */
class ProcessesTest {
  @TempDir Path folder;
  private Process victim;

  @BeforeEach
  void startsAVictim() throws IOException {
    Path program = folder.resolve("postgres");
    Files.copy(Path.of("/bin/sleep").toRealPath(), program);
    assertThat(program.toFile().setExecutable(true)).isTrue();
    Path data = Files.createDirectory(folder.resolve("data"));
    victim = new ProcessBuilder(program.toString(), "600").directory(data.toFile()).start();
  }

  @AfterEach
  void leavesNone() {
    victim.destroyForcibly();
  }

  @Test
  void killsByTheWorkingDirectory() throws Exception {
    Processes.kill(folder.resolve("other"));
    assertThat(victim.isAlive()).isTrue();
    Processes.kill(folder.resolve("data"));
    assertThat(victim.waitFor(1, TimeUnit.MINUTES)).isTrue();
  }

  @Test
  void suspendsTheListedProcessesAndThoseThatStartedLater() throws Exception {
    Path data = folder.resolve("data");
    long[] listed = Processes.pids(data).toArray();
    Process later =
        new ProcessBuilder(folder.resolve("postgres").toString(), "600")
            .directory(data.toFile())
            .start();
    try (SignalShell signals = SignalShell.start()) {
      Processes.suspend(data, signals, listed);

      assertThat(listed).containsExactly(victim.pid());
      assertThat(List.of(victim.pid(), later.pid())).allMatch(Processes::isStopped);
    } finally {
      later.destroyForcibly();
    }
  }

  @Test
  void aSignalShellThatHangsIsKilledBeforeItCanSendAnOutdatedSignal() throws Exception {
    try (SignalShell signals = SignalShell.start(Duration.ofSeconds(3))) {
      ProcessHandle shell = ProcessHandle.of(signals.pid()).orElseThrow();
      assertThat(signals.trySend("CONT", victim.pid())).isTrue();
      signals.send("STOP", signals.pid());

      assertThat(signals.trySend("KILL", victim.pid())).isFalse();

      shell.onExit().get(1, TimeUnit.MINUTES);
      assertThat(victim.isAlive()).isTrue();
    }
  }

  @Test
  void aSignalIsOnItsWayUntilTheShellHasSentIt() throws Exception {
    try (SignalShell signals = SignalShell.start();
        SignalShell other = SignalShell.start()) {
      assertThat(other.trySend("STOP", signals.pid())).isTrue();
      Processes.resume(folder.resolve("data"), signals);
      long ordered = System.nanoTime();
      assertThat(signals.wasSendingSince(ordered)).isTrue();

      assertThat(other.trySend("CONT", signals.pid())).isTrue();
      assertThat(signals.trySend("0", victim.pid())).isTrue();
      assertThat(signals.wasSendingSince(ordered)).isTrue();
      assertThat(signals.wasSendingSince(System.nanoTime())).isFalse();
    }
  }

  @Test
  void knowsAServerWhoseProgramWasReplaced() throws IOException {
    String lockFile = victim.pid() + "\n" + folder.resolve("data");
    assertThat(Processes.isServer(lockFile)).isTrue();
    Files.delete(folder.resolve("postgres"));
    assertThat(Processes.isServer(lockFile)).isTrue();
  }

  /** A package upgrade may replace the guard's code on disk before the guard has to kill. */
  @Test
  void afterARehearsalSignallingLoadsNoMoreClasses() throws Exception {
    Disk disk = new Disk();
    Class<?> processes = disk.loadClass(Processes.class.getName());
    Class<?> shell = disk.loadClass(SignalShell.class.getName());
    Path data = folder.resolve("data");
    try (Closeable signals = (Closeable) shell.getMethod("start").invoke(null)) {
      processes.getMethod("rehearse", Path.class, shell).invoke(null, data, signals);
      assertThat(victim.isAlive()).isTrue();
      disk.replaced = true;
      assertThatThrownBy(() -> disk.loadClass(Commands.class.getName()))
          .isInstanceOf(ClassNotFoundException.class);
      processes
          .getMethod("suspend", Path.class, shell, long[].class)
          .invoke(null, data, signals, new long[0]);
      assertThat(Processes.isStopped(victim.pid())).isTrue();
      processes.getMethod("resume", Path.class, shell).invoke(null, data, signals);
      new Await().until(Duration.ofMinutes(1), () -> !Processes.isStopped(victim.pid()));
    }
    processes.getMethod("kill", Path.class).invoke(null, data);
    assertThat(victim.waitFor(1, TimeUnit.MINUTES)).isTrue();
  }

  /** Keeps reloading these packages until they have been replaced. */
  private static final class Disk extends ClassLoader {
    private boolean replaced;

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith("dev.regent.node.")) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : read(name);
    }

    private Class<?> read(String name) throws ClassNotFoundException {
      String file = name.replace('.', '/') + ".class";
      try (InputStream in = replaced ? null : getResourceAsStream(file)) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] code = in.readAllBytes();
        return defineClass(name, code, 0, code.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
