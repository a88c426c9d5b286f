package dev.regent.node.instance.wal;

import dev.regent.core.values.ProcessFailure;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.MissingWalException;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.KnownSecrets;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.RunningProgram;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.text.BoundedText;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Receives another member's WAL with {@code pg_receivewal} while this member's server cannot
 * stream. The source then keeps only WAL that has not arrived yet, however long the work here
 * takes. Without that program, only the member's slot keeps the WAL.
 */
public final class WalStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(WalStream.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);

  private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");

  /** Replay has caught up if at most this many further segments have arrived. */
  private static final int MAX_BACKLOG = 2;

  /** This is three times the interval at which a server looks for new segments. */
  private static final Duration REPLAY_TIMEOUT = Duration.ofSeconds(15);

  /** The receiver pauses if less than this is free, or less than a twentieth of a small disk. */
  private static final long RESERVE = 1L << 30;

  private final IncomingWal incoming;
  private final MemberId source;
  private final Runnable onClose;
  private final BooleanSupplier wanted;
  private final CountDownLatch closed = new CountDownLatch(1);
  private final CountDownLatch ended = new CountDownLatch(1);
  private final ReentrantLock delivering = new ReentrantLock();
  private Optional<Path> directory = Optional.empty();

  /** Why no WAL arrives; empty while it does. */
  private volatile String failure = "";

  /** Prepares each run of the receiver. */
  interface Receiver {
    Program program() throws SQLException, IOException;
  }

  WalStream(IncomingWal incoming, MemberId source, BooleanSupplier wanted, Runnable onClose) {
    this.incoming = incoming;
    this.source = source;
    this.wanted = wanted;
    this.onClose = onClose;
  }

  /** Starts the receiver, if there is one. */
  WalStream start(Optional<Receiver> receiver) {
    receiver.ifPresentOrElse(it -> Threads.platform("wal-stream", () -> run(it)), ended::countDown);
    return this;
  }

  /** Sets the data directory that gets the WAL. Without one, the WAL waits until there is one. */
  public void deliverTo(Optional<Path> next) {
    delivering.lock();
    try {
      directory = next;
    } finally {
      delivering.unlock();
    }
  }

  /** The segment that is being received. */
  public Optional<WalSegment> position(int segmentSize) {
    return incoming.newest().map(name -> WalSegment.named(name, segmentSize));
  }

  /** Returns a segment that has arrived and was not delivered yet. */
  Optional<Path> find(WalSegment segment) {
    return Optional.of(incoming.folder().resolve(segment.name())).filter(Files::exists);
  }

  /** Fails if the source has removed WAL before it arrived here. */
  public void requireUnbroken() {
    if (isBroken()) {
      throw new MissingWalException(failure);
    }
  }

  private boolean isBroken() {
    return failure.contains(ProcessFailure.WAL_REMOVED);
  }

  /**
   * Returns when the directory has all WAL from this segment up to this position. The receiver
   * delivers only complete segments, so the rest is read through the session.
   */
  public void complete(Session session, WalSegment first, Lsn end)
      throws SQLException, IOException, InterruptedException {
    long last = WalSegment.at(first.timeline(), new Lsn(end.value() - 1), first.size()).number();
    Deadline.none()
        .await(
            POLL_INTERVAL,
            () -> ended.getCount() == 0 || !failure.isEmpty() || next(first).number() >= last);
    delivering.lock();
    try {
      WalSegment next = next(first);
      deliver();
      Path wal = directory.orElseThrow().resolve("pg_wal");
      RemoteFiles remote = new RemoteFiles(session);
      new WalCopy(remote, wal, next).copyThrough(end);
      WalCopy.histories(remote, wal);
    } finally {
      delivering.unlock();
    }
  }

  /**
   * Returns true if a server that waits for WAL continues with a backlog. The server also waits
   * while a busy disk delays the delivery, so its waiting does not prove that it has caught up.
   *
   * @param activity returns the title of the startup process, which names its segment
   */
  public boolean awaitReplayOfBacklog(Supplier<Optional<String>> activity, int segmentSize)
      throws IOException, InterruptedException {
    Supplier<Optional<Long>> replayed =
        () ->
            activity
                .get()
                .flatMap(title -> SEGMENT.matcher(title).results().findFirst())
                .map(name -> WalSegment.named(name.group(), segmentSize).number());
    long before = replayed.get().orElse(Long.MAX_VALUE);
    if (position(segmentSize).filter(it -> it.number() - MAX_BACKLOG > before).isEmpty()) {
      return false;
    }
    deliver();
    return Deadline.after(REPLAY_TIMEOUT)
        .await(
            POLL_INTERVAL, () -> !wanted.getAsBoolean() || replayed.get().orElse(before) > before);
  }

  /** The first segment from this one on that may not have arrived completely. */
  private WalSegment next(WalSegment first) {
    long reached = position(first.size()).map(WalSegment::number).orElse(0L);
    return first.withNumber(Math.max(first.number(), reached));
  }

  private void run(Receiver receiver) {
    try {
      do {
        try {
          receive(receiver);
        } catch (SQLException | IOException | UncheckedIOException e) {
          fail(Failures.describe(e));
        }
      } while (!isBroken() && isOpenAfter(RETRY_INTERVAL));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ended.countDown();
    }
  }

  private boolean isOpenAfter(Duration time) throws InterruptedException {
    return !closed.await(time.toMillis(), TimeUnit.MILLISECONDS)
        && wanted.getAsBoolean()
        && Files.exists(incoming.folder());
  }

  private void receive(Receiver next) throws SQLException, IOException, InterruptedException {
    requireSpace();
    incoming.clearPartial();
    Optional<String> first = incoming.newest();
    BoundedText errors = new BoundedText();
    try (RunningProgram receiver = next.program().errors(in -> in.transferTo(errors)).start()) {
      while (isOpenAfter(POLL_INTERVAL)) {
        deliver();
        requireSpace();
        if (receiver.await(Duration.ZERO)) {
          fail(KnownSecrets.hideInOutput(ReceiverProgram.NAME + " has exited: " + errors).strip());
          return;
        }
        if (!failure.isEmpty() && !incoming.newest().equals(first)) {
          failure = "";
        }
      }
    }
    if (Files.exists(incoming.folder())) {
      deliver(); // The source may already have removed what has arrived last.
    }
  }

  private void deliver() throws IOException {
    delivering.lock();
    try {
      if (directory.isPresent()) {
        incoming.deliverTo(directory.get());
      }
    } finally {
      delivering.unlock();
    }
  }

  /** Replay needs free disk space, and frees more as it proceeds. */
  private void requireSpace() throws IOException {
    List<Path> folders = new ArrayList<>(List.of(incoming.folder()));
    delivering.lock();
    try {
      directory.ifPresent(it -> folders.add(it.resolve("pg_wal")));
    } finally {
      delivering.unlock();
    }
    for (Path folder : folders) {
      long free = folder.toFile().getUsableSpace();
      if (free < Math.min(RESERVE, folder.toFile().getTotalSpace() / 20)) {
        throw new IOException("only %d MB are free in %s".formatted(free >> 20, folder));
      }
    }
  }

  private void fail(String reason) {
    if (failure.isEmpty() || reason.contains(ProcessFailure.WAL_REMOVED)) {
      LOG.warn("cannot receive WAL from {}: {}", source, reason);
    }
    failure = reason;
  }

  /** Stops the receiver. No WAL arrives in the directory after this method has returned. */
  @Override
  public void close() {
    if (closed.getCount() > 0) {
      closed.countDown();
      Deadline.despiteInterrupts(() -> ended.await(1, TimeUnit.DAYS));
      onClose.run();
    }
  }
}
