package dev.regent.node.addon.backup.find;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.BackupProgram;
import dev.regent.node.addon.backup.repository.Progress;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.disk.Bytes;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.text.BoundedLines;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Reads archived WAL with {@code pg_waldump}. That program prints some text of clients verbatim, so
 * a client could forge lines. Logical messages are therefore never requested, and the lines within
 * the name of a prepared transaction or a restore point are skipped.
 */
record WalDump(Repository repository, Consumer<String> progress) {
  private static final String PROGRAM = "pg_waldump";
  private static final Duration BATCH_TIMEOUT = Duration.ofMinutes(30);

  /** A commit lists its subtransactions and files. This is enough for 200,000 subtransactions. */
  static final int MAX_LINE_BYTES = 2 << 20;

  /** Receives each record once, in the order of the WAL. */
  interface Visitor {
    /** Examines a record. {@code files} can read it only during this call. */
    void visit(DumpLine line, RawRecord.Source files) throws IOException;
  }

  /** Reads the records of these resource managers in all segments of a range. */
  void read(WalRange range, List<String> managers, Visitor visitor)
      throws IOException, InterruptedException {
    List<String> command = new ArrayList<>(List.of(program(range.system().major()).toString()));
    managers.forEach(manager -> command.add("--rmgr=" + manager));
    Progress reports = new Progress(progress);
    Lsn first = range.segment(range.first()).start();
    try (Batches batches = new Batches(repository, range)) {
      command.addAll(
          List.of("--path=" + batches.folder(), "--timeline=" + range.path().timeline()));
      Reader reader = new Reader(batches, visitor);
      for (Lsn start = first; batches.hasNext(); ) {
        Lsn end = batches.next();
        run(command, start, end, reader);
        // The record that crosses the end has not been printed, so the next batch begins before it.
        start = Lsn.max(reader.last, new Lsn(end.value() - range.segmentSize()));
        reports.report(
            "Searched %s of %s of WAL."
                .formatted(
                    Bytes.format(end.bytesAfter(first)),
                    Bytes.format(range.segments() * range.segmentSize())));
      }
    }
  }

  private Path program(int major) throws BackupException {
    PostgresSettings postgres = repository.settings().node().postgres();
    return new InstalledVersions(postgres.binaries(), postgres.dataDirectory())
        .folder(major)
        .map(folder -> folder.resolve(PROGRAM))
        .filter(Files::isExecutable)
        .orElseThrow(
            () ->
                new BackupException(
                    "%s of PostgreSQL %d is not installed on this machine: run apt install postgresql-%d"
                        .formatted(PROGRAM, major, major)));
  }

  private static void run(List<String> command, Lsn start, Lsn end, Reader reader)
      throws IOException, InterruptedException {
    List<String> words = new ArrayList<>(command);
    words.addAll(List.of("--start=" + start, "--end=" + end));
    BoundedText errors = new BoundedText();
    CompletableFuture<Boolean> output = new CompletableFuture<>();
    try (RunningProgram child =
        BackupProgram.of(words, "TERM")
            .with(Map.of("TZ", "UTC"))
            .output(in -> reader.read(in, output))
            .errors(in -> in.transferTo(errors))
            .start()) {
      var unused = output.get(BATCH_TIMEOUT.toSeconds(), TimeUnit.SECONDS);
      if (child.await(BATCH_TIMEOUT) && child.status() == 0) {
        return;
      }
      // No record may be complete within the batch, because a logical message can be 1 GB long.
      if (!errors.toString().contains("could not find a valid record after")
          || !reader.files.beginsWithinRecord(start)) {
        throw new BackupException(
            "%s failed between %s and %s: %s"
                .formatted(PROGRAM, start, end, PlainText.of(errors.toString().strip(), 500)));
      }
    } catch (ExecutionException | TimeoutException e) {
      throw new BackupException(
          "the output of %s after %s cannot be read: %s"
              .formatted(PROGRAM, reader.last, Failures.describeRootCause(e)),
          e);
    }
  }

  /** Parses the output of one batch after the other. */
  private static final class Reader {
    final Batches files;
    final Visitor visitor;
    Lsn last = Lsn.ZERO;

    Reader(Batches files, Visitor visitor) {
      this.files = files;
      this.visitor = visitor;
    }

    void read(InputStream in, CompletableFuture<Boolean> result) {
      try {
        BoundedLines lines = new BoundedLines(in, MAX_LINE_BYTES);
        for (String text = lines.next(); text != null; text = lines.next()) {
          if (text.startsWith(DumpLine.PREFIX)) {
            visit(DumpLine.parse(text), lines);
          }
        }
        result.complete(true);
      } catch (IOException | RuntimeException | OutOfMemoryError e) {
        result.completeExceptionally(e);
      }
    }

    private void visit(DumpLine line, BoundedLines following) throws IOException {
      if (line.isPrepare() || line.isRestorePoint()) {
        RawRecord record = files.read(line.position());
        String name = line.isPrepare() ? record.preparedName() : record.restorePointName();
        for (long breaks = name.chars().filter(it -> it == '\n').count(); breaks > 0; breaks--) {
          var unused = following.next();
        }
      }
      if (line.position().isAfter(last)) {
        last = line.position();
        visitor.visit(line, files);
      }
    }
  }
}
