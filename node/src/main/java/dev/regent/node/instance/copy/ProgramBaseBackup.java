package dev.regent.node.instance.copy;

import dev.regent.node.instance.catalog.DamagedFiles;
import dev.regent.node.instance.wal.MemberSlot;
import dev.regent.node.instance.wal.WalStream;
import dev.regent.node.instance.wal.WalStreams;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.directory.BackupLabel;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.ProgramFailedException;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.messages.Request;
import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes a base backup into an empty directory with {@code pg_basebackup}. That program receives the
 * WAL itself, because it would otherwise wait until the source has archived the WAL. A {@link
 * WalStream} takes over its slot as soon as it exits.
 *
 * @param commands has the programs of the source's major version
 * @param megabytesPerSecond the limit for the transfer rate; 0 for no limit
 */
public record ProgramBaseBackup(
    Commands commands, Conninfo conninfo, WalStreams streams, int megabytesPerSecond)
    implements BaseBackup {
  public static final String PROGRAM = "pg_basebackup";

  private static final Logger LOG = LoggerFactory.getLogger(ProgramBaseBackup.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final Pattern START =
      Pattern.compile("write-ahead log start point: ([0-9A-F]{1,8}/[0-9A-F]{1,8}) ");

  @Override
  public WalStream fetch(Request request, Place to, UnfinishedClone state) throws Exception {
    Upstream source = request.source();
    List<String> command = command(request, to);
    state.begin(source.member());
    List<String> damaged = run(command, request, to, state);
    WalSegment last = state.newestSegment(ControlFile.of(to.side()).segmentSize()).orElseThrow();
    WalStream stream = streams.begin(source, last, true, request.attempt()::isWanted);
    try {
      stream.deliverTo(Optional.of(to.side()));
      if (!damaged.isEmpty()) {
        LOG.warn(SqlBaseBackup.DAMAGED, source.member(), damaged);
        completeWal(request, stream, last);
        new DamagedFiles(to.side()).note(damaged, source.member());
      }
      return stream;
    } catch (Exception e) {
      stream.close();
      throw e;
    }
  }

  private List<String> command(Request request, Place to) throws IOException {
    MemberSlot slot = streams.slot();
    List<String> command =
        new ArrayList<>(
            List.of(
                PROGRAM,
                "--dbname=" + conninfo.of(request.source(), request.name()),
                "--pgdata=" + to.side(),
                "--label=" + request.name(),
                "--wal-method=stream",
                slot.prepareOn(request.source()) ? "--slot=" + slot.name() : "--no-slot",
                "--status-interval=1",
                "--checkpoint=fast",
                "--progress",
                "--no-manifest",
                "--no-sync", // The program would receive no WAL while it flushes the files.
                "--no-clean", // The next attempt can continue with the copied files.
                "--no-password"));
    if (megabytesPerSecond > 0) {
      command.add("--max-rate=%dM".formatted(megabytesPerSecond));
    }
    if (!to.tablespaces().isEmpty()) {
      command.add("--verbose"); // The program then prints where the backup begins.
    }
    to.wal().ifPresent(wal -> command.add("--waldir=" + wal));
    to.tablespaces()
        .forEach(
            (there, here) ->
                command.add("--tablespace-mapping=%s=%s".formatted(escaped(there), escaped(here))));
    return command;
  }

  /** Runs the program, and returns the files in which it has found damaged pages. */
  private List<String> run(List<String> command, Request request, Place to, UnfinishedClone state)
      throws IOException, InterruptedException {
    ProgressLines progress = new ProgressLines();
    Commands.LineFilter filter =
        line -> {
          if (line.contains("checksum verification failed")) {
            state.distrust(); // An attempt that continues would not know of this damage.
          }
          Matcher start = START.matcher(line);
          if (start.find()) {
            writeLabel(request, to.side(), Lsn.parse(start.group(1)));
          }
          long before = progress.done();
          boolean isProgress = progress.read(line);
          if (before == 0 && progress.done() > 0) {
            request.copying().run();
          }
          request.done().accept(progress.done());
          return isProgress || line.equals("waiting for checkpoint");
        };
    try {
      request.attempt().requireWanted();
      commands.runToEnd(command, filter);
      return List.of();
    } catch (PostgresException e) {
      List<String> damaged = DamagedFiles.in(ProgramFailedException.outputOf(e));
      if (damaged.isEmpty()) {
        throw e;
      }
      return damaged;
    }
  }

  /**
   * Writes the label that a later attempt needs to continue. The program writes its own only after
   * the tablespaces. If it has done so already, or the source has made another checkpoint, nothing
   * is written.
   */
  private void writeLabel(Request request, Path clone, Lsn start) {
    try (Session session =
        streams.slot().sessions().rewind(request.source(), request.name(), TIMEOUT)) {
      BackupLabel label = BackupLabel.ofLastCheckpoint(session);
      if (label.start().lsn().equals(start)) {
        int size = UnfinishedClone.segmentSize(session);
        label.writeIfAbsent(clone, WalSegment.at(label.start().timeline(), start, size).name());
      }
    } catch (SQLException | IOException e) {
      LOG.debug("the clone cannot be continued until its tablespaces are complete", e);
    }
  }

  /**
   * Fetches the remaining WAL for a backup that contains damaged pages. When {@code pg_basebackup}
   * finds such pages, it still copies all files, but exits before it has fetched the last WAL.
   * Regent uses the backup anyway, because a standby is especially important when the primary is
   * damaged.
   */
  private void completeWal(Request request, WalStream stream, WalSegment first)
      throws SQLException, IOException, InterruptedException {
    Sessions sessions = streams.slot().sessions();
    try (Session session =
        request.attempt().opened(sessions.rewind(request.source(), request.name(), TIMEOUT))) {
      stream.complete(session, first, sessions.position(request.source(), TIMEOUT).lsn());
    }
  }

  private static String escaped(Path path) {
    return path.toString().replace("=", "\\=");
  }
}
