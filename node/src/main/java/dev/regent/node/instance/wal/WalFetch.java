package dev.regent.node.instance.wal;

import dev.regent.core.values.FetchedWal;
import dev.regent.node.disk.Durable;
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
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Extends the WAL of a server in recovery with the WAL that the archive and other members have,
 * also across later timelines (S18). The server must not be receiving WAL meanwhile.
 *
 * <p>Regent copies the files itself, for two reasons. PostgreSQL cannot stream from several
 * servers. And with a {@code restore_command}, PostgreSQL would query the archive for every
 * reserved timeline number during the promotion.
 */
public record WalFetch(
    Path data, Commands commands, Configuration configuration, Sessions sessions) {
  private static final Logger LOG = LoggerFactory.getLogger(WalFetch.class);
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

  /** The disk space, in segments, that is left for the promotion itself. */
  private static final int RESERVED_SEGMENTS = 4;

  private static final int PAGE_ADDRESS_OFFSET = 8;
  private static final int SYSTEM_ID_OFFSET = 24;
  private static final Path FETCHED = Path.of("pg_wal", "regent.segment");

  /**
   * Fetches WAL until no source has more. A source that fails is skipped, and is named in the
   * result.
   *
   * @param wanted returns false once the request is cancelled
   */
  public FetchedWal run(Position end, List<Upstream> members, BooleanSupplier wanted)
      throws Exception {
    Map<String, WalSource> sources = new LinkedHashMap<>();
    if (!configuration.restoreCommand().isEmpty()) {
      FileCommand command = new FileCommand(commands, data, configuration.restoreCommand());
      sources.put("the archive", new WalSource.Archive(command));
    }
    List<Session> open = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    try {
      for (Upstream member : members) {
        try {
          open.add(sessions.rewind(member, Sessions.APPLICATION_NAME + "_fetch", CONNECT_TIMEOUT));
          open.getLast().timeout(READ_TIMEOUT);
          RemoteFiles files = new RemoteFiles(open.getLast());
          sources.put(member.member().name(), new WalSource.Member(data, files));
        } catch (SQLException | PostgresException e) {
          failures.add(logFailure(member.member().name(), e));
        }
      }
      return new Run(ControlFile.of(data), sources, failures, end, wanted).fetchAll();
    } finally {
      Files.deleteIfExists(data.resolve(FETCHED));
      for (Session session : open) {
        session.close();
      }
    }
  }

  /** Logs why a source has failed, and returns a short description for the operator. */
  private static String logFailure(String source, Exception failure) {
    LOG.warn("cannot fetch WAL from {}: {}", source, failure.getMessage());
    return "fetching from %s failed".formatted(source);
  }

  private final class Run {
    private final ControlFile control;
    private final Map<String, WalSource> sources;
    private final List<String> failures;
    private final BooleanSupplier wanted;
    private final Timelines timelines = new Timelines(data);
    private Position end;

    /** The timeline of the last installed segment. */
    private int timeline;

    /** The newest timeline that continues the local WAL, with its ancestors. */
    private NavigableMap<Integer, Lsn> target = new TreeMap<>();

    private String targetHistory = "";

    Run(
        ControlFile control,
        Map<String, WalSource> sources,
        List<String> failures,
        Position end,
        BooleanSupplier wanted) {
      this.failures = failures;
      this.control = control;
      this.sources = sources;
      this.end = end;
      this.timeline = end.timeline();
      this.wanted = wanted;
    }

    FetchedWal fetchAll() throws Exception {
      Position before = end;
      NavigableMap<Integer, String> histories = readHistories();
      // The running server may already have a local history file as its recovery target.
      NavigableMap<Integer, String> candidates = timelines.historiesAfter(timeline);
      candidates.putAll(histories);
      chooseTarget(candidates);
      long number = WalSegment.at(timeline, end.lsn(), control.segmentSize()).number();
      while (checkSpace() && fetch(number)) {
        number++;
      }
      if (end.isAfter(before)) {
        LOG.info("fetched WAL from {} to {}; the sources were {}", before, end, sources.keySet());
      }
      return new FetchedWal(end, failures, histories.isEmpty() ? 0 : histories.lastKey());
    }

    private NavigableMap<Integer, String> readHistories() throws Exception {
      NavigableMap<Integer, String> histories = new TreeMap<>();
      for (String name : List.copyOf(sources.keySet())) {
        ask(name, source -> source.historiesAfter(timeline)).ifPresent(histories::putAll);
      }
      return histories;
    }

    private void chooseTarget(NavigableMap<Integer, String> histories) throws Exception {
      for (Map.Entry<Integer, String> history : histories.descendingMap().entrySet()) {
        NavigableMap<Integer, Lsn> starts =
            Timelines.startLsns(history.getKey(), history.getValue());
        Optional<String> mismatch =
            new PrimaryTimelines(starts).mismatch(end, timelines.startLsns(timeline));
        if (mismatch.isEmpty()) {
          target = starts;
          targetHistory = history.getValue();
          return;
        }
        LOG.warn("this copy cannot follow timeline {}: {}", history.getKey(), mismatch.get());
      }
    }

    private boolean checkSpace() throws IOException {
      long free = Files.getFileStore(data.resolve("pg_wal")).getUsableSpace();
      boolean enough = free >= (RESERVED_SEGMENTS + 1L) * control.segmentSize();
      if (!enough) {
        LOG.warn("no more WAL is fetched after {}, because the disk is full", end);
        failures.add("the disk is full");
      }
      return enough;
    }

    /**
     * Fetches the segment with this number. If a later timeline begins in this segment, the file of
     * that timeline is preferred, because it also contains the WAL from before the timeline switch.
     */
    private boolean fetch(long number) throws Exception {
      WalSegment current = new WalSegment(timeline, number, control.segmentSize());
      for (Map.Entry<Integer, Lsn> later : target.tailMap(timeline, false).reversed().entrySet()) {
        WalSegment first = WalSegment.at(later.getKey(), later.getValue(), current.size());
        if (first.number() == number && fetch(first, first.offsetOf(later.getValue()))) {
          return true;
        }
      }
      return fetch(current, 0);
    }

    /**
     * Tries each source until the segment is complete, because a member may have only part of the
     * segment.
     */
    private boolean fetch(WalSegment segment, int minimumBytes) throws Exception {
      boolean found = false;
      for (String name : List.copyOf(sources.keySet())) {
        Files.deleteIfExists(data.resolve(FETCHED));
        if (segment.end().isAfter(end.lsn())
            && ask(name, source -> source.copy(segment, FETCHED)).orElse(false)
            && extendsLocalWal(segment, minimumBytes)) {
          install(segment);
          found = true;
        }
      }
      return found;
    }

    /**
     * Whether the fetched segment may be installed. A local segment is replaced only by a segment
     * that begins with the same WAL and is at least as long (S18).
     */
    private boolean extendsLocalWal(WalSegment segment, int minimumBytes) throws IOException {
      Path fetched = data.resolve(FETCHED);
      long written = writtenBytes(fetched, segment);
      if (written <= minimumBytes || written < writtenBytes(pathOf(segment), segment)) {
        return false;
      }
      if (!end.lsn().isAfter(segment.start())) {
        return true;
      }
      Path local = pathOf(new WalSegment(timeline, segment.number(), segment.size()));
      long difference = Files.mismatch(fetched, local);
      return difference < 0 || difference >= segment.offsetOf(end.lsn());
    }

    /**
     * Returns how many bytes at the start of the file are WAL pages of this segment. The rest of
     * the file may be old WAL from a recycled segment.
     */
    private long writtenBytes(Path file, WalSegment segment) throws IOException {
      if (!Files.exists(file)) {
        return 0;
      }
      ByteBuffer address = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder());
      long bytes = 0;
      try (FileChannel channel = FileChannel.open(file)) {
        channel.read(address, SYSTEM_ID_OFFSET);
        if (!Long.toUnsignedString(address.getLong(0)).equals(control.systemId())) {
          return 0; // An archive may also hold WAL from before or after a major upgrade.
        }
        while (channel.read(address.clear(), bytes + PAGE_ADDRESS_OFFSET) == Long.BYTES
            && address.getLong(0) == segment.start().value() + bytes) {
          bytes += control.blockSize();
        }
      }
      return bytes;
    }

    /**
     * Moves the fetched segment into {@code pg_wal}. A timeline's history file is installed only
     * after the first segment of that timeline. If the history file came first, a promotion could
     * name the fetched timeline as the parent of its new timeline, although replay has not reached
     * the fetched timeline.
     */
    private void install(WalSegment segment) throws IOException {
      try (FileChannel file = FileChannel.open(data.resolve(FETCHED))) {
        file.force(true);
      }
      // changeRuntime is called only for its lock. The lock keeps a newer request from starting a
      // WAL receiver before the segment is in place.
      configuration.changeRuntime(
          data,
          wanted,
          unchanged -> {
            new ArchiveStatus(data).done(segment.name());
            Durable.rename(data.resolve(FETCHED), pathOf(segment));
            if (segment.timeline() != timeline) {
              timelines.add(segment.timeline(), target.lastKey(), targetHistory);
              // PostgreSQL follows the fetched timeline only if no foreign history file is newer.
              timelines.release(new Position(segment.timeline(), segment.start()));
            }
            return unchanged;
          });
      timeline = segment.timeline();
      end = new WalTail(data, control).end(end.lsn());
    }

    private Path pathOf(WalSegment segment) {
      return data.resolve("pg_wal").resolve(segment.name());
    }

    private <T> Optional<T> ask(String name, Query<T> query) throws Exception {
      if (!wanted.getAsBoolean()) {
        throw new SupersededException("fetching WAL");
      }
      try {
        return Optional.of(query.of(Objects.requireNonNull(sources.get(name))));
      } catch (PostgresException | SQLException | IOException e) {
        failures.add(logFailure(name, e));
        sources.remove(name);
        return Optional.empty();
      }
    }
  }

  private interface Query<T> {
    T of(WalSource source) throws Exception;
  }
}
