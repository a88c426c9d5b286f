package dev.regent.node.instance.copy;

import dev.regent.node.instance.process.ProcessTitles;
import dev.regent.node.instance.process.ProcessWatch;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.stream.Stream;

/** Measures how much of its local WAL a starting server has replayed, without a login. */
public final class ReplayProgress {
  private static final String NAME = "replaying WAL";

  private final Path directory;
  private final Supplier<Optional<String>> activity;
  private long first = -1;
  private long replayed;
  private long end;

  private ReplayProgress(Path directory, Supplier<Optional<String>> activity) {
    this.directory = directory;
    this.activity = activity;
  }

  /**
   * Returns the step for a server.
   *
   * @param activity returns the activity in the title of the startup process
   */
  public static Attempt.Step of(Path directory, Supplier<Optional<String>> activity) {
    ReplayProgress progress = new ReplayProgress(directory, activity);
    return new Attempt.Step(NAME, false, progress::measure, progress::all);
  }

  /** Returns the step for a server that only tries whether a clone can start. */
  static Attempt.Step ofTrial(Path clone) {
    return of(clone, new ProcessWatch(() -> processesOf(clone), "startup")::at);
  }

  private static Stream<ProcessHandle> processesOf(Path directory) {
    try {
      return Processes.pids(directory).boxed().flatMap(pid -> ProcessHandle.of(pid).stream());
    } catch (IOException e) {
      return Stream.empty();
    }
  }

  private long measure() {
    Matcher at = ProcessTitles.RECOVERING.matcher(activity.get().orElse(""));
    try {
      if (at.matches()) {
        ControlFile control = ControlFile.of(directory);
        WalSegment segment = WalSegment.named(at.group(1), control.segmentSize());
        replayed = segment.start().value();
        first = first < 0 ? replayed : first;
        Position known = new Position(segment.timeline(), new Lsn(Math.max(end, replayed)));
        end = WalTail.ofBackup(directory.resolve("pg_wal"), control, known).lastSegment().value();
      }
    } catch (IOException | PostgresException e) {
      // The start itself reports files that cannot be read.
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return first < 0 ? 0 : replayed - first;
  }

  private long all() {
    return first < 0 ? 0 : end - first;
  }
}
