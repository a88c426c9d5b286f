package dev.regent.node.instance.replication;

import dev.regent.core.values.ProcessFailure;
import dev.regent.core.values.ReplicationView;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.runtime.Threads;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds out why a standby receives no WAL. It requests the same WAL from the primary and reads the
 * primary's error message. The standby's log is not used for this, because the operator's logging
 * settings may prevent Regent from reading it.
 */
public final class StreamCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StreamCheck.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /**
   * How long a standby must be without a stream before the primary is asked, and the interval
   * between further requests. Most standbys start streaming within this time.
   */
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(3);

  private final Path data;
  private final Sessions sessions;
  private final List<Consumer<ProcessFailure>> listeners = new CopyOnWriteArrayList<>();
  private Optional<Upstream> silent = Optional.empty();
  private final Deadline nextCheck = Deadline.after(CHECK_INTERVAL);

  public StreamCheck(Path data, Sessions sessions) {
    this.data = data;
    this.sessions = sessions;
  }

  /** Calls the listener whenever the primary refuses to send WAL. */
  public void onRefusal(Consumer<ProcessFailure> listener) {
    listeners.add(listener);
  }

  /**
   * Records the standby's state, and asks the primary if the standby has received nothing for a
   * while.
   *
   * @param upstream the server from which the standby should stream
   */
  public synchronized void seen(ReplicationView view, Optional<Upstream> upstream) {
    boolean waits = view.inRecovery() && !view.receiving() && upstream.isPresent();
    if (!waits || !silent.equals(upstream)) {
      silent = waits ? upstream : Optional.empty();
      nextCheck.renew();
    } else if (nextCheck.hasPassed()) {
      nextCheck.renew();
      Position end = new Position(view.timeline(), view.lsn());
      Threads.virtual("stream-check", () -> ask(upstream.get(), end).ifPresent(this::tell));
    }
  }

  private void tell(ProcessFailure refusal) {
    listeners.forEach(each -> each.accept(refusal));
  }

  /**
   * Requests the WAL after this position from the primary. Returns the primary's error if it
   * refuses; otherwise empty.
   */
  Optional<ProcessFailure> ask(Upstream primary, Position end) {
    boolean loggedIn = false;
    try (Session session = sessions.replicator(primary, TIMEOUT)) {
      loggedIn = true;
      int size = ControlFile.of(data).segmentSize();
      // A WAL receiver begins at the start of a segment.
      Lsn start = new Lsn(end.lsn().value() / size * size);
      session.stream(new Position(end.timeline(), start));
      return Optional.empty();
    } catch (SQLException e) {
      // A failed login may name a damaged file, but that is a file of the primary.
      ProcessFailure refusal = ProcessFailure.of(Session.reason(e));
      return Optional.of(loggedIn ? refusal : refusal.withOfData(false));
    } catch (IOException | PostgresException e) {
      LOG.debug("cannot ask {} why this standby receives no WAL", primary.member(), e);
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }
}
