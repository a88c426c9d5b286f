package dev.regent.node.instance.replication;

import dev.regent.core.values.ReplicationView;
import dev.regent.node.instance.process.Calls;
import dev.regent.node.instance.process.ReceiverExit;
import dev.regent.node.instance.server.Reload;
import dev.regent.node.instance.server.ServerWatch;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.sql.PersistentSession;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.postgres.wal.Timelines;
import dev.regent.node.runtime.Deadline;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Position;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/** Sets the source from which a standby receives WAL, or detaches the standby. */
public final class WalReceiver {
  private static final Duration TIMEOUT = Duration.ofSeconds(2);
  private static final Duration GRACE = Duration.ofMillis(300);
  private static final Duration LIMIT = Duration.ofSeconds(3);

  /** How long a delayed standby replays without delay after {@link #catchUp}. */
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(15);

  private static final String RESUME =
      "select pg_wal_replay_resume() where pg_is_in_recovery() and pg_is_wal_replay_paused()";

  private static final String IS_HELD_BACK =
      "select pg_is_wal_replay_paused() or exists(select from pg_stat_activity"
          + " where backend_type = 'startup' and wait_event = 'RecoveryApplyDelay')";

  private final DataFolder folder;
  private final Configuration configuration;
  private final Conninfo conninfo;
  private final Slots slots;
  private final SlotCopies slotCopies;
  private final Reload reload;
  private final ServerWatch watch;
  private final PersistentSession orders;
  private final ZeroFill zeroFill;

  /**
   * Whether this standby may confirm commits before flushing them. Once true, it stays true until
   * this node exits. Guarded by the lock of the run-time settings.
   */
  private volatile boolean confirmsFromMemory;

  /**
   * The source of the WAL. This is empty for the primary, the name of another member with cascading
   * replication, or {@code PostgresSettings.Remote.ARCHIVE} for the archive.
   */
  private volatile String upstream = "";

  /** The server that this standby follows without a slot, because it could not create one. */
  private volatile Optional<Upstream> sourceWithoutSlot = Optional.empty();

  /** Whether failover slots exist, here or on the primary. */
  private volatile boolean slotsExist;

  /** The value of {@link Configuration#synchronizesSlots} when the upstream was last set. */
  private volatile boolean synchronizesSlots;

  /** The timeouts and TLS parameters with which this standby last began to follow a server. */
  private volatile String parameters;

  private volatile Function<String, Optional<Upstream>> members = name -> Optional.empty();
  private volatile Deadline catchUpEnd = Deadline.after(Duration.ZERO);

  public WalReceiver(
      DataFolder folder,
      Configuration configuration,
      Conninfo conninfo,
      Slots slots,
      SlotCopies slotCopies,
      Reload reload,
      ServerWatch watch,
      PersistentSession orders,
      ZeroFill zeroFill) {
    this.folder = folder;
    this.configuration = configuration;
    this.conninfo = conninfo;
    this.parameters = conninfo.reloadable();
    this.slots = slots;
    this.slotCopies = slotCopies;
    this.reload = reload;
    this.watch = watch;
    this.orders = orders;
    this.zeroFill = zeroFill;
  }

  /** Sets the function that finds another member's server by the member's name. */
  public void locate(Function<String, Optional<Upstream>> others) {
    members = others;
  }

  public void follow(Upstream primary, BooleanSupplier newest) throws Exception {
    synchronizesSlots = configuration.synchronizesSlots(slotsExist);
    CopyFile file = folder.copyFile();
    Copy copy =
        file.read()
            .orElseThrow(() -> new PostgresException(folder.data + " has no file regent.copy"));
    parameters = conninfo.reloadable();
    PostgresSettings.Remote remote = remote(primary);
    if (remote.readsArchive()) {
      readArchive(primary, newest);
      return;
    }
    slots.noteFollowing();
    Upstream source = members.apply(remote.upstream()).orElse(primary);
    Slots.Terms terms = slots.reserveOn(source, new Timelines(folder.data));
    if (!terms.reached() && !source.member().equals(primary.member())) {
      source = primary;
      terms = slots.reserveOn(primary, new Timelines(folder.data));
    }
    follow(primary, source, terms, file, copy, newest);
  }

  private void follow(
      Upstream primary,
      Upstream source,
      Slots.Terms terms,
      CopyFile file,
      Copy copy,
      BooleanSupplier newest)
      throws Exception {
    String slot = terms.slot() ? Slots.nameOf(copy.member()) : "";
    // PostgreSQL cannot synchronize slots from another standby.
    boolean copiesSlots =
        terms.slot() && synchronizesSlots && source.member().equals(primary.member());
    if (copiesSlots) {
      slotCopies.dropObstructing(source);
    }
    String server =
        copiesSlots
            ? conninfo.copyingSlots(source, copy.applicationName())
            : conninfo.of(source, copy.applicationName());
    configuration.changeRuntime(
        folder.data,
        newest,
        old -> {
          boolean fromMemory = confirmsFromMemory || terms.fromMemory();
          // Commits may now rely on this standby, so the adoption can no longer be undone.
          new AdoptionMark(folder.data).remove();
          file.follows(copy, fromMemory, CopyFile.boot());
          confirmsFromMemory = fromMemory;
          upstream = source.member().equals(primary.member()) ? "" : source.member().name();
          sourceWithoutSlot = terms.slot() ? Optional.empty() : Optional.of(source);
          return old.streaming(server, slot)
              .withReplayDelay(millis(delay(primary)))
              .withSkipsZeroFill(zeroFill.trySkip());
        });
    reload.until("primary_conninfo", server);
  }

  /**
   * Tries again to create the slot if this standby streams without one, and returns whether it
   * should now reconnect to use it. Without its slot, a standby synchronizes no failover slots, and
   * the primary sends their consumers nothing while the standby is in sync.
   */
  public boolean reserveMissingSlot() throws InterruptedException {
    Optional<Upstream> source = sourceWithoutSlot;
    return source.isPresent()
        && watch.receives()
        && slots.reserveOn(source.get(), new Timelines(folder.data)).slot();
  }

  /**
   * Makes PostgreSQL fetch all WAL with the operator's {@code restore_command}. This is used only
   * if the primary is in another site. WAL from the archive may still arrive after a detach. That
   * does not violate S5, because no election depends on this standby's position.
   */
  private void readArchive(Upstream primary, BooleanSupplier newest) throws Exception {
    String command = configuration.restoreCommand();
    configuration.changeRuntime(
        folder.data,
        newest,
        old -> {
          new AdoptionMark(folder.data).remove();
          upstream = PostgresSettings.Remote.ARCHIVE;
          sourceWithoutSlot = Optional.empty();
          return old.restoring(command).withReplayDelay(millis(delay(primary)));
        });
    reload.until("restore_command", command);
  }

  /**
   * Returns the current replay delay and upstream of this server. After a restart, a standby keeps
   * its previous delay until it follows a primary again.
   */
  public ReplicationView.Remote state(ReplicationView view, Optional<Upstream> primary)
      throws IOException, InterruptedException {
    if (!view.inRecovery()) {
      return ReplicationView.Remote.NONE;
    }
    Duration configured = configuration.settings().remote().delay();
    Duration delay;
    if (primary.isPresent()) {
      delay = delay(primary.get());
    } else {
      boolean kept =
          !configured.isZero() && !configuration.runtime(folder.data).replayDelay().isEmpty();
      delay = kept ? configured : Duration.ZERO;
    }
    String source = primary.filter(Upstream::remote).isPresent() ? upstream : "";
    return new ReplicationView.Remote(delay, source, !delay.isZero() && hasBacklog(view));
  }

  private boolean hasBacklog(ReplicationView view) throws InterruptedException {
    if (view.receiving()) {
      return view.lsn().isAfter(view.replayed());
    }
    try {
      // Comparing the received and replayed LSNs does not work here, because a broken stream may
      // end with an incomplete record, which is never replayed.
      return orders.isTrue(IS_HELD_BACK);
    } catch (SQLException | IOException | PostgresException e) {
      // If the query fails, assume that WAL is waiting to be replayed. A delayed standby with such
      // a backlog does not have its data directory replaced.
      return true;
    }
  }

  /** Whether WAL comes from the archive rather than from a server. */
  public boolean readsArchive(Upstream primary) {
    return primary.remote() && upstream.equals(PostgresSettings.Remote.ARCHIVE);
  }

  /**
   * Notes whether failover slots exist, and returns whether slot synchronization must now be turned
   * on or off.
   */
  boolean recordFailoverSlots(boolean needed) {
    slotsExist = needed;
    return configuration.synchronizesSlots(needed) != synchronizesSlots;
  }

  /**
   * Whether this standby must reconnect. That is necessary if the configured upstream differs from
   * the one in use, if slot synchronization must be turned on or off, or if the timeouts or TLS
   * parameters have changed.
   */
  public boolean hasWrongUpstream(Upstream primary) {
    return (primary.remote() && !remote(primary).upstream().equals(upstream))
        || configuration.synchronizesSlots(slotsExist) != synchronizesSlots
        || !parameters.equals(conninfo.reloadable());
  }

  private PostgresSettings.Remote remote(Upstream primary) {
    boolean catchesUp = !catchUpEnd.hasPassed();
    return primary.remote() && !catchesUp
        ? configuration.settings().remote()
        : PostgresSettings.Remote.NONE;
  }

  /** The replay delay that applies while this standby follows the given primary. */
  public Duration delay(Upstream primary) {
    return remote(primary).delay();
  }

  /**
   * Suspends the replay delay for some minutes, so that this server can become the primary.
   *
   * @param wanted false to end the suspension
   */
  public void catchUp(boolean wanted) {
    catchUpEnd = Deadline.after(wanted ? CATCH_UP_TIMEOUT : Duration.ZERO);
  }

  /** Whether {@link #holdBack} would change something. */
  public boolean isHoldBackDue(Upstream primary) throws IOException {
    if (!primary.remote()) { // Called several times a second, so avoid reading the file.
      return false;
    }
    return !configuration.runtime(folder.data).replayDelay().equals(millis(delay(primary)));
  }

  /**
   * Applies the configured replay delay. A delay is used only if the primary is in another site,
   * because commits then never wait for this standby.
   */
  public void holdBack(Upstream primary, BooleanSupplier newest)
      throws IOException, InterruptedException {
    configuration.changeRuntime(
        folder.data,
        newest,
        old -> old.streams() ? old.withReplayDelay(millis(delay(primary))) : old);
    reload.request();
  }

  private static String millis(Duration delay) {
    return delay.isZero() ? "" : Long.toString(delay.toMillis());
  }

  /**
   * Records in {@code regent.copy} that this standby may confirm commits before flushing them. The
   * file must be on disk before any commit relies on such a confirmation (S4). If the standby is
   * not streaming yet, the file is updated when streaming begins.
   */
  public void confirmFromMemory() throws Exception {
    CopyFile file = folder.copyFile();
    Optional<Copy> copy = file.read();
    if (copy.isEmpty() || confirmsFromMemory) {
      // If confirmsFromMemory is already set, follow() updates regent.copy whenever streaming
      // begins.
      return;
    }
    configuration.changeRuntime(
        folder.data,
        old -> {
          if (!old.primaryConninfo().isEmpty()) {
            file.follows(copy.get(), true, CopyFile.boot());
          }
          confirmsFromMemory = true;
          return old;
        });
  }

  /** Stops receiving WAL. Returns the end of the WAL only after no more WAL can arrive (S5). */
  public Position detach() throws Exception {
    configuration.changeRuntime(folder.data, RuntimeSettings::detached);
    reload.until("primary_conninfo", "");
    watch.endSlotCopying();
    // Resumes a paused WAL replay in the background, so that this standby keeps replaying even if
    // it is not promoted.
    var unused = Calls.run("resuming a paused replay", TIMEOUT, () -> orders.run(RESUME));
    ReceiverExit.await(watch.receiver(), GRACE, LIMIT);
    return watch.end();
  }
}
