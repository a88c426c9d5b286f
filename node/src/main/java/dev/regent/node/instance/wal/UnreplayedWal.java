package dev.regent.node.instance.wal;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.wal.WalTail;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads from the files where WAL ends that PostgreSQL has not replayed yet, so that other members
 * can compare their WAL with it at once (S18). The result is the end of a complete record. The
 * records before it are not verified, so no election uses it.
 */
public final class UnreplayedWal {
  private static final Logger LOG = LoggerFactory.getLogger(UnreplayedWal.class);

  private final Path data;
  private volatile Consumer<Position> listener = end -> {};
  private Lsn polled = Lsn.ZERO;
  private Lsn reported = Lsn.ZERO;

  public UnreplayedWal(Path data) {
    this.data = data;
  }

  public void onFound(Consumer<Position> next) {
    listener = next;
  }

  /** Reports the end of the WAL before PostgreSQL starts. It reads about one segment. */
  public synchronized void beforeStart() throws InterruptedException {
    reported = Lsn.ZERO;
    report(Optional.empty());
  }

  /** Reports the end of a standby's WAL if replay is behind and no more WAL arrives. */
  public synchronized void seen(ReplicationView view) throws InterruptedException {
    boolean isIdle = view.lsn().equals(polled);
    polled = view.lsn();
    if (view.inRecovery()
        && isIdle
        && polled.isAfter(view.replayed())
        && !polled.equals(reported)) {
      reported = polled;
      report(Optional.of(polled));
    }
  }

  private void report(Optional<Lsn> known) throws InterruptedException {
    try {
      WalTail tail = new WalTail(data, ControlFile.of(data));
      listener.accept(tail.end(known.isPresent() ? known.get() : tail.lastSegment()));
    } catch (IOException | PostgresException e) {
      // PostgreSQL reports the position after its replay, or the reason why it cannot.
      LOG.debug("cannot read the end of the WAL", e);
    }
  }
}
