package dev.regent.node.addon.backup.repository;

import dev.regent.node.postgres.programs.ServerEnvironment;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Describes the programs of backups and restores, which must not outlive this process. */
public final class BackupProgram {
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration OUTPUT_GRACE = Duration.ofSeconds(10);

  private BackupProgram() {}

  /**
   * Describes a program that runs in the root directory, because the caller's working directory may
   * not be accessible.
   *
   * @param stopSignal the name of the signal that stops it gracefully, such as {@code TERM}
   */
  public static Program of(List<String> words, String stopSignal) {
    return ServerEnvironment.program(words)
        .in(Path.of("/"))
        .tiedToThisProcess(stopSignal, STOP_TIMEOUT)
        .withWorkers()
        .outputGrace(OUTPUT_GRACE);
  }

  /** Lists a program's processes, without the shell that ties it to this process. */
  static Stream<ProcessHandle> processes(RunningProgram program) {
    return ProcessHandle.of(program.pid()).filter(it -> program.isRunning()).stream()
        .flatMap(ProcessHandle::descendants);
  }
}
