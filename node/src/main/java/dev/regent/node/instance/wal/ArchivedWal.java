package dev.regent.node.instance.wal;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.disk.OwnerOnly;
import dev.regent.node.instance.process.FileCommand;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.SupersededException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fetches WAL from the archive for a standby that was down for so long that the primary has removed
 * the WAL it needs. The fetch runs before PostgreSQL starts, so that the position that the standby
 * reports includes all of that WAL (S5).
 */
public record ArchivedWal(
    Path data,
    Configuration configuration,
    Commands commands,
    Sessions sessions,
    Reservation reservation) {
  private static final Logger LOG = LoggerFactory.getLogger(ArchivedWal.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The timeout for one segment. */
  private static final Duration PROGRAM_TIMEOUT = Duration.ofMinutes(1);

  private static final Duration REPORT_INTERVAL = Duration.ofSeconds(30);

  private static final String WAL = "pg_wal";

  /**
   * The temporary folder, on the same disk as the WAL. Relative to the data directory, as a {@code
   * restore_command} expects.
   */
  private static final Path SIDE = Path.of(WAL, "regent.fetched");

  /**
   * Makes a primary keep WAL for this member, and returns the position from which the WAL is kept.
   */
  @FunctionalInterface
  public interface Reservation {
    Lsn on(Upstream primary) throws SQLException, IOException;
  }

  /**
   * The WAL that this standby lacks.
   *
   * @param missing the missing segments, beginning with the segment in which the standby's WAL ends
   * @param kept the segment after the missing ones, which is the first that the primary still has
   */
  private record Gap(List<WalSegment> missing, WalSegment kept) {}

  /** Whether a {@code restore_command} is configured. */
  public boolean isConfigured() {
    return !configuration.restoreCommand().isEmpty();
  }

  /**
   * Fetches the missing WAL. The standby's WAL is changed only after all missing segments were
   * fetched and verified (S13), so a failure is harmless.
   *
   * @param remover the primary that has removed the WAL; empty if nothing is missing
   * @param streams receives the WAL that the primary writes meanwhile, for the start to deliver
   * @param wanted returns false once the start is cancelled
   */
  public void fetch(Optional<Upstream> remover, WalStreams streams, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    Path side = data.resolve(SIDE);
    Durable.deleteTree(side); // An interrupted attempt may have left this folder.
    if (remover.isPresent()) {
      fetch(side, remover.get(), streams, wanted);
    }
  }

  private void fetch(Path side, Upstream primary, WalStreams streams, BooleanSupplier wanted)
      throws IOException, InterruptedException {
    try (Session session =
        sessions.rewind(primary, Sessions.APPLICATION_NAME + "_archive", TIMEOUT)) {
      RecoveryTarget.prepare(data);
      ControlFile control = ControlFile.of(data);
      RemoteFiles remote = new RemoteFiles(session);
      Position end = new WalTail(data, control).end();
      Gap gap = gap(end, primary, session, remote, control.segmentSize());
      List<WalSegment> missing = gap.missing();
      requireWorthFetching((long) missing.size() * control.segmentSize());
      Path fetched = side.resolve(WAL);
      OwnerOnly.makeFolder(side);
      OwnerOnly.makeFolder(fetched);
      WalCopy.histories(remote, fetched);
      try (WalStream newer = streams.begin(primary, gap.kept(), true, wanted)) {
        restore(gap, remote, newer, wanted);
        check(side, control, end, missing);
        moveIntoPlace(fetched, missing);
        streams.continueAtStart(data, primary);
      }
      LOG.info(
          "fetched {} segments of WAL from the archive, so no clone is needed", missing.size());
    } catch (PostgresException | SQLException | IOException e) {
      LOG.warn("cannot fetch the missing WAL from the archive: {}", Failures.describe(e));
    } finally {
      Durable.deleteTree(side);
    }
  }

  private Gap gap(
      Position end, Upstream primary, Session session, RemoteFiles remote, int segmentSize)
      throws SQLException, IOException {
    PrimaryTimelines timelines = PrimaryTimelines.of(session, remote);
    Optional<String> mismatch =
        timelines.mismatch(end, new Timelines(data).startLsns(end.timeline()));
    if (mismatch.isPresent()) {
      throw new PostgresException(mismatch.get());
    }
    WalSegment kept = WalSegment.at(end.timeline(), reservation.on(primary), segmentSize);
    List<WalSegment> all =
        timelines.spans(end, kept.end(), segmentSize).stream()
            .flatMap(PrimaryTimelines.TimelineSpan::segments)
            .filter(segment -> segment.number() <= kept.number())
            .toList();
    if (all.size() < 2) {
      throw new PostgresException(
          "no segment is missing before the oldest one that the primary keeps");
    }
    return new Gap(all.subList(0, all.size() - 1), all.getLast());
  }

  private void requireWorthFetching(long bytes) throws IOException {
    long free = Files.getFileStore(data.resolve(WAL)).getUsableSpace();
    if (bytes > free / 2) { // The server itself also needs some space.
      throw new PostgresException(
          "%d MB of WAL are missing, and only %d MB of disk space are free"
              .formatted(bytes >> 20, free >> 20));
    }
    if (bytes > Durable.sizeOf(data)) {
      throw new PostgresException(
          "%d MB of WAL are missing, so a clone is faster".formatted(bytes >> 20));
    }
  }

  private void restore(Gap gap, RemoteFiles primary, WalStream newer, BooleanSupplier wanted)
      throws SQLException, IOException, InterruptedException {
    FileCommand command = new FileCommand(commands, data, configuration.restoreCommand());
    Deadline nextReport = Deadline.after(REPORT_INTERVAL);
    for (WalSegment segment : gap.missing()) {
      if (!wanted.getAsBoolean()) {
        throw new SupersededException("the start");
      }
      // This query also fails if the primary no longer answers. The fetch must then stop, because
      // this member may be needed for a failover.
      if (!primary.has(WAL + "/" + gap.kept().name()) && newer.find(gap.kept()).isEmpty()) {
        throw new PostgresException("the primary has removed more WAL meanwhile");
      }
      if (nextReport.hasPassed()) {
        nextReport.renew();
        LOG.info(
            "fetching WAL from the archive: at segment {}, the last segment needed is {}",
            segment.name(),
            gap.missing().getLast().name());
      }
      Path file = SIDE.resolve(WAL).resolve(segment.name());
      command.run(PROGRAM_TIMEOUT, file, segment.name());
      if (Files.size(data.resolve(file)) != segment.size()) {
        throw new PostgresException(segment.name() + " is incomplete in the archive");
      }
    }
  }

  /**
   * Verifies that recovery can read the standby's own WAL and then continue into the fetched WAL
   * without a gap. Changes none of the standby's own files.
   */
  private void check(Path side, ControlFile control, Position end, List<WalSegment> missing)
      throws IOException {
    Path fetched = side.resolve(WAL);
    for (Path own : files(data.resolve(WAL))) {
      Path link = fetched.resolve(own.getFileName());
      if (!Files.exists(link)) {
        Files.createSymbolicLink(link, own);
      }
    }
    Lsn reached = new WalTail(side, control).end().lsn();
    if (end.lsn().isAfter(reached) || missing.getLast().start().isAfter(reached)) {
      throw new PostgresException("the fetched WAL can be read only up to %s".formatted(reached));
    }
  }

  /**
   * Moves the fetched segments into {@code pg_wal} in LSN order, so that an interruption leaves no
   * gap in the WAL. History files are moved in order too, because recovery looks for the newest
   * timeline only up to the first missing history file.
   */
  private void moveIntoPlace(Path fetched, List<WalSegment> missing) throws IOException {
    Durable.syncTree(fetched);
    ArchiveStatus status = new ArchiveStatus(data);
    for (WalSegment segment : missing) {
      status.done(segment.name());
      Durable.rename(fetched.resolve(segment.name()), data.resolve(WAL).resolve(segment.name()));
    }
    for (Path file : files(fetched)) {
      if (file.toString().endsWith(".history")) {
        Durable.rename(file, data.resolve(WAL).resolve(file.getFileName()));
      }
    }
  }

  /** The files of a folder, sorted by name, without links. */
  private static List<Path> files(Path folder) throws IOException {
    return Folders.list(folder).stream()
        .filter(file -> Files.isRegularFile(file, LinkOption.NOFOLLOW_LINKS))
        .sorted()
        .toList();
  }
}
