package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.sql.Sessions;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.Deadline;
import dev.regent.protocol.values.Lsn;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes sure that every failover slot is synchronized to this standby as soon as possible. The
 * primary records the names of its slots in the database ({@link SlotRecord}), and each standby
 * compares those names with its own slots.
 */
public final class FailoverSlots {
  private static final Logger LOG = LoggerFactory.getLogger(FailoverSlots.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  /**
   * The interval while WAL is being written or replayed. Creating a slot writes WAL, and so does
   * recording its name.
   */
  private static final Duration ACTIVE_INTERVAL = Duration.ofMillis(200);

  private static final Duration FIRST_BACKOFF = Duration.ofSeconds(2);

  /** The deadline for one synchronization. It is long, because WAL may have to be fetched first. */
  private static final Duration DEADLINE = Duration.ofMinutes(30);

  private static final Duration LONGEST_BACKOFF = Duration.ofMinutes(10);

  /**
   * Selects two values: whether this standby needs slot synchronization, and the names of the slots
   * that are not synchronized yet. Synchronization is also needed after the primary has dropped a
   * slot, to remove that slot from the standby.
   */
  private static final String STANDBY =
      """
      with copies as (
          select slot_name::text from pg_replication_slots
            where synced and not temporary and invalidation_reason is null),
        originals as (select unnest(string_to_array(%s, ',')) as slot_name)
      select exists(table originals union all table copies),
          (select string_agg(slot_name, ',' order by slot_name)
            from (table originals except table copies) missing
            where current_setting('sync_replication_slots')::bool)
        where pg_is_in_recovery()"""
          .formatted(SlotRecord.value(SlotRecord.FAILOVER));

  private final Configuration configuration;
  private final PersistentSession session;
  private final SlotRecord slotRecord;
  private final SlotCopies copies;
  private final SlotSynchronization synchronization;
  private final WalReceiver walReceiver;
  private final AtomicBoolean running = new AtomicBoolean();

  private final Deadline nextRun = Deadline.expired(INTERVAL);
  private final Deadline nextActiveRun = Deadline.expired(ACTIVE_INTERVAL);
  private volatile Lsn lastPosition = Lsn.ZERO;
  private volatile Optional<Failure> lastFailure = Optional.empty();

  /** A failed synchronization. The same attempt is not repeated before the backoff has passed. */
  private record Failure(Upstream primary, String slots, Duration backoff, Deadline retry) {}

  public FailoverSlots(
      Path data,
      Configuration configuration,
      Sessions sessions,
      PersistentSession session,
      SlotRecord slotRecord,
      WalReceiver walReceiver) {
    this.configuration = configuration;
    this.session = session;
    this.slotRecord = slotRecord;
    this.copies = new SlotCopies(sessions);
    this.synchronization = new SlotSynchronization(data, sessions);
    this.walReceiver = walReceiver;
  }

  /** Forgets the last failure, because a restart of the server may have removed its cause. */
  public void forget() {
    lastFailure = Optional.empty();
  }

  /**
   * Starts a run in the background if one is due. Never blocks.
   *
   * @param upstream the primary; empty if this server follows none
   * @param correctUpstream reconnects to the primary if slot synchronization must be turned on or
   *     off
   */
  public void poll(ReplicationView view, Optional<Upstream> upstream, Runnable correctUpstream) {
    Lsn position = view.inRecovery() ? view.replayed() : view.lsn();
    boolean isActive = !position.equals(lastPosition);
    if (!configuration.supportsFailoverSlots()
        || !(isActive ? nextActiveRun : nextRun).hasPassed()
        || !running.compareAndSet(false, true)) {
      return;
    }
    lastPosition = position;
    var unused =
        Calls.run("checking failover slots", DEADLINE, () -> run(upstream, correctUpstream))
            .whenComplete(
                (done, failure) -> {
                  if (failure != null) {
                    LOG.debug("{}", failure.getMessage());
                  }
                  nextRun.renew();
                  nextActiveRun.renew();
                  running.set(false);
                });
  }

  private void run(Optional<Upstream> upstream, Runnable correctUpstream) throws Exception {
    if (upstream.isEmpty()) {
      slotRecord.update();
      return;
    }
    for (List<String> row : session.poll(STANDBY, Session.Reader::texts)) {
      if (walReceiver.recordFailoverSlots(row.get(0).equals("t"))) {
        correctUpstream.run();
      }
      if (row.get(1).isEmpty()) {
        lastFailure = Optional.empty();
      } else {
        synchronize(upstream.get(), row.get(1));
      }
    }
  }

  private void synchronize(Upstream primary, String slots) {
    Optional<Failure> before =
        lastFailure.filter(it -> it.primary().equals(primary) && it.slots().equals(slots));
    if (before.filter(it -> !it.retry().hasPassed()).isPresent()) {
      return;
    }
    try {
      copies.dropObstructing(primary);
      synchronization.run(primary, slots);
    } catch (Exception e) {
      Duration doubled = before.map(it -> it.backoff().multipliedBy(2)).orElse(FIRST_BACKOFF);
      Duration backoff = doubled.compareTo(LONGEST_BACKOFF) < 0 ? doubled : LONGEST_BACKOFF;
      lastFailure = Optional.of(new Failure(primary, slots, backoff, Deadline.after(backoff)));
      LOG.info(
          "cannot synchronize the failover slots {} from {}, trying again in {} s: {}",
          slots,
          primary.member(),
          backoff.toSeconds(),
          e.getMessage());
    }
  }
}
