package dev.regent.core.simulation.model;

import dev.regent.core.decision.state.Event.ReplicationSeen;
import dev.regent.core.simulation.engine.Life;
import dev.regent.core.simulation.engine.Links;
import dev.regent.core.simulation.engine.Scheduler;
import dev.regent.core.values.ReplicationView;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A PostgreSQL: its WAL, its upstream and standbys, and the commits that wait. */
public final class Server {

  /** The server's environment. */
  public record Place(
      Scheduler scheduler,
      Links links,
      Map<MemberId, Server> all,
      Level level,
      LongSupplier flush,
      Watch watch) {}

  /** A slow replay advances in steps of this duration. */
  static final long REPLAY_STEP = 100 * Scheduler.MILLI;

  private final MemberId me;
  private final Kernel kernel;
  private final Place place;
  private final Scheduler scheduler;
  private final Waiting waiting = new Waiting();
  private final List<Walsender> senders = new ArrayList<>();

  /** The synchronous standbys that the checkpointer read last. */
  private InSyncSet read = InSyncSet.EMPTY;

  private @Nullable DataDirectory directory;
  private Optional<String> toAdopt = Optional.empty();

  /** The data directory from before an upgrade. */
  private @Nullable DataDirectory former;

  private @Nullable WalReceiver making;
  private @Nullable WalReceiver reception;
  private @Nullable Commits commits;
  private Life life = new Life();
  private Life workers = new Life();
  private boolean accepting;
  private long stalledUntil;

  /** Whether its catalogs are locked, which prevents all logins. */
  private boolean locked;

  private boolean recovery;
  private boolean stopping;
  private boolean shutDown;
  private Epoch promotionEpoch = Epoch.NONE;
  private Level level;
  private boolean reliesOnMemory;

  /** Whether {@code remote_apply} works like {@code on}, because replay lags. */
  private boolean skipsReplay;

  private boolean subscribes = true;
  private long checkpointerBusyUntil;
  private long slowReplayUntil;
  private long recordsPerSecond;

  /** The last commit from before commits began to wait. Recovered commits count as confirmed. */
  private long unconfirmed = -1;

  public Server(MemberId me, Kernel kernel, Place place) {
    this.me = me;
    this.kernel = kernel;
    this.place = place;
    this.scheduler = place.scheduler();
    this.level = place.level();
    life.end();
  }

  public MemberId me() {
    return me;
  }

  public Kernel kernel() {
    return kernel;
  }

  public Life life() {
    return life;
  }

  Scheduler scheduler() {
    return scheduler;
  }

  Place place() {
    return place;
  }

  /** Marks an existing database of that system for adoption. */
  public void mark(String systemId) {
    toAdopt = Optional.of(systemId);
  }

  /** The system identifier of a database that has yet to be adopted. */
  public Optional<String> toAdopt() {
    return hasDirectory() ? Optional.empty() : toAdopt;
  }

  public boolean hasDirectory() {
    return directory != null;
  }

  public DataDirectory directory() {
    return Objects.requireNonNull(directory);
  }

  public void replaceDirectory(@Nullable DataDirectory next) {
    endStream();
    locked = false;
    directory = next;
  }

  /** A clone replaces the directory, which is kept if it is from before an upgrade or a restore. */
  public void replaceByClone(DataDirectory clone) {
    if (directory != null && directory.isKeptFor(clone)) {
      former = directory;
    }
    replaceDirectory(clone);
  }

  public @Nullable DataDirectory former() {
    return former;
  }

  /** Like the real check, this ignores the former directory if the current one has its system. */
  public boolean hasIntact(Copy copy) {
    boolean hidesFormer =
        directory != null && former != null && directory.systemId().equals(former.systemId());
    DataDirectory kept = runsOn(copy) || hidesFormer ? directory : former;
    return kept != null && kept.copy().equals(copy) && !kept.isDamaged();
  }

  /** Whether this copy is the data directory. */
  public boolean runsOn(Copy copy) {
    return directory != null && directory.copy().equals(copy);
  }

  public void dropFormer() {
    former = null;
  }

  /** Streams a clone in progress, which its source sees as a standby with the clone's name. */
  public void streamAs(DataDirectory clone, Server source) {
    clone.upstream = Optional.of(source.me);
    making = new WalReceiver(this, new Life(), clone, () -> true);
    making.connect();
  }

  private void endStream() {
    if (making != null) {
      making.life().end();
      making.abandon();
      making = null;
    }
  }

  public boolean isAlive() {
    return !life.isDead();
  }

  /** Reloads the configuration. New commits use this level. */
  public void level(Level next) {
    if (!level.waits() && next.waits() && commits != null) {
      unconfirmed = commits.inserted();
    }
    level = next;
    if (directory != null) {
      directory.usedAt(next);
    }
    reliesOnMemory &= isRemoteWrite();
  }

  /** Whether {@code remote_write} is the configured level. */
  public boolean isRemoteWrite() {
    return level == Level.REMOTE_WRITE;
  }

  public boolean reliesOnMemory() {
    return reliesOnMemory;
  }

  /** Sets whether a configured {@code remote_write} is in force (S4). */
  public void relyOnMemory(boolean next) {
    reliesOnMemory = next && isRemoteWrite();
  }

  /** Returns the commit level in force. */
  Level level() {
    return (isRemoteWrite() && !reliesOnMemory) || (isRemoteApply() && skipsReplay)
        ? Level.ON
        : level;
  }

  /** Whether {@code remote_apply} is the configured level. */
  public boolean isRemoteApply() {
    return level == Level.REMOTE_APPLY;
  }

  /** Whether the database has a subscription, which commits as soon as the server is promoted. */
  public boolean subscribes() {
    return subscribes;
  }

  public void subscribes(boolean next) {
    subscribes = next;
  }

  /** Whether a subscription's worker runs once the server is a primary. */
  public boolean runsSubscriptions() {
    return directory().runsSubscriptions() && workers.runs(scheduler.now());
  }

  /** The present run of the subscription's worker, which ends with the server or a drain. */
  public Life workers() {
    return workers;
  }

  /**
   * Stops the subscription's worker, and runs the action once the standbys have all of its commits.
   * The worker starts again after that, unless the server has stopped within the delay.
   */
  public void drainWorkers(long delay, Runnable drained) {
    workers.end();
    Life ended = workers;
    log();
    waiting.await(
        inserted(),
        () -> {
          scheduler.in(life, delay, () -> workers = workers == ended ? new Life() : workers);
          drained.run();
        });
  }

  public void skipReplay(boolean next) {
    skipsReplay = next;
  }

  /** Limits the replay of received WAL to this rate for a while, also after a restart. */
  public void slowReplay(long perSecond, long duration) {
    recordsPerSecond = perSecond;
    slowReplayUntil = scheduler.now() + duration;
  }

  boolean replaysSlowly() {
    return scheduler.now() < slowReplayUntil;
  }

  /** Returns how far one step of replay can come. */
  long replayedInAStepFrom(long record) {
    return replaysSlowly()
        ? record + recordsPerSecond * REPLAY_STEP / Scheduler.SECOND
        : Long.MAX_VALUE;
  }

  /** Returns how long the replay of the WAL on disk will take; zero unless replay is slow. */
  public long replayTime() {
    return replaysSlowly() && directory != null
        ? Math.max(0, directory.flushed().index() - directory.replayed)
            * Scheduler.SECOND
            / recordsPerSecond
        : 0;
  }

  /** Writes many records at once, if this is a primary. */
  public void writeBulk(long records) {
    if (isPrimary() && answers()) {
      commits().log(records);
    }
  }

  /** Runs the action after the delay, as soon as the WAL on disk has been replayed. */
  private void afterReplay(long delay, Runnable action) {
    scheduler.in(
        life,
        delay,
        () -> {
          if (replayTime() == 0) {
            directory().replayed = Long.MAX_VALUE;
            action.run();
            return;
          }
          if (reception == null) { // The server is starting.
            directory().replayed = replayedInAStepFrom(directory().replayed);
          }
          afterReplay(REPLAY_STEP, action);
        });
  }

  /** Whether this acknowledged commit waited for standbys. */
  public boolean waitedFor(long index) {
    return level.waits() && index > unconfirmed;
  }

  /** Whether standbys have confirmed the commits from before commits began to wait. */
  public boolean isConfirmed(Timeline timeline) {
    return level.waits() && unconfirmed <= timeline.kept();
  }

  /** Whether it answers a session. */
  public boolean answers() {
    return accepting && !stopping && life.runs(scheduler.now());
  }

  /** Whether a new session or stream can begin. */
  public boolean acceptsLogins() {
    return answers() && !rejectsLogins();
  }

  private boolean rejectsLogins() {
    return directory != null && directory.files().rejectsLogins();
  }

  /** Whether clients can write here. */
  public boolean serves() {
    return isPrimary() && answers() && kernel().isAccessOpen(scheduler.now());
  }

  /** Makes the disk hang until this time, or until the process exits. */
  public void stall(long until) {
    stalledUntil = Math.max(stalledUntil, until);
  }

  /** Returns how much longer the disk hangs. */
  public long stalledFor() {
    return Math.max(0, stalledUntil - scheduler.now());
  }

  /**
   * An administrator locks the primary's catalogs for a while. Its standbys replay the lock, but
   * replay its release only if they receive it. A restart replays the lock again, and then only a
   * promotion releases it.
   */
  public void lock(long duration) {
    if (isPrimary()) {
      locked(true);
      scheduler.in(life, duration, () -> locked(false));
    }
  }

  private void locked(boolean next) {
    locked = next;
    senders.stream()
        .map(this::standby)
        .filter(Server::isInRecovery) // A session to a server that was promoted may still exist.
        .forEach(each -> each.locked = next);
  }

  private Server standby(Walsender of) {
    return Objects.requireNonNull(place.all().get(of.copy().member()));
  }

  /** Whether all logins are blocked. */
  public boolean isLocked() {
    return locked;
  }

  public boolean isInRecovery() {
    return recovery;
  }

  /** Whether it is a primary whose process has not ended, frozen or not. */
  public boolean isPrimary() {
    return isAlive() && !recovery;
  }

  /** Returns the epoch of the server's promotion. */
  public Epoch promotionEpoch() {
    return promotionEpoch;
  }

  public boolean isReceiving() {
    return reception != null && reception.isReceiving();
  }

  public Waiting waiting() {
    return waiting;
  }

  public List<Walsender> senders() {
    return senders;
  }

  /** The process starts in recovery (S8), without an upstream (S5). */
  public void start(boolean inRecovery, boolean withoutUpstream, Runnable recovered) {
    life = new Life();
    workers = new Life();
    kernel.serverStarts();
    directory().usedAt(level);
    recovery = inRecovery || !directory().isPrimarys();
    accepting = false;
    stopping = false;
    shutDown = false;
    stalledUntil = 0;
    unconfirmed = -1;
    reception = null;
    commits = null;
    senders.clear();
    if (withoutUpstream) {
      directory().upstream = Optional.empty();
    }
    read = directory().list;
    waiting.begin(!read.isEmpty());
    skipsReplay = false;
    afterReplay(
        scheduler.around(40 * Scheduler.MILLI),
        () -> {
          accepting = true;
          directory().flush(directory().written()); // The end of recovery is a checkpoint.
          commits = new Commits(this, life, () -> stopping);
          reception = new WalReceiver(this, life, directory(), () -> recovery);
          place.watch().started(this);
          recovered.run();
          reception().connect();
        });
  }

  /** The process exits for any reason. Unwritten WAL is lost, and no client gets a response. */
  public void end() {
    endStream();
    if (life.isDead()) {
      return;
    }
    life.end();
    accepting = false;
    waiting.endAll();
    List.copyOf(senders).forEach(Walsender::closeAtSource);
    if (reception != null) {
      reception.abandon();
    }
    place.watch().exited(this);
  }

  /** Records whether the standby confirms from memory, and then streams from this primary. */
  public void follow(MemberId primary, boolean fromMemory) {
    directory().confirmsFromMemory(fromMemory);
    upstream(Optional.of(primary));
  }

  /** Records that the standby confirms from memory, if it is streaming. */
  public void confirmFromMemory() {
    if (directory != null && directory.upstream.isPresent()) {
      directory.confirmsFromMemory(true);
    }
  }

  /** Sets the member from which the server streams. */
  public void upstream(Optional<MemberId> next) {
    directory().upstream = next;
    if (reception != null) {
      reception.reload();
    }
  }

  /** Stops receiving WAL for as long as this process runs, regardless of the setting (S5). */
  public void detach() {
    reception().detach();
  }

  private WalReceiver reception() {
    return Objects.requireNonNull(reception);
  }

  /**
   * Whether the standby can stream. Like PostgreSQL, this compares timeline numbers and positions,
   * not content.
   */
  boolean accepts(WalReceiver standby) {
    if (!standby.systemId().equals(directory().systemId())) {
      place.watch().refused(standby.me());
      return false;
    }
    Point mine = directory().flushed();
    Point theirs = standby.written();
    Timeline common = mine.numbered(theirs.timeline().number());
    if (common == null
        || theirs.index() > mine.endOn(common)
        || !directory().hasWalAfter(theirs.index())) {
      place.watch().refused(standby.me());
      return false;
    }
    if (!mine.holds(theirs.timeline(), theirs.index())) {
      place.watch().divergent(standby.me(), me, theirs, mine);
    }
    return true;
  }

  /** Terminates the WAL receiver, like {@code pg_terminate_backend}. */
  public void endReceiver() {
    reception().endReceiver();
  }

  /** Starts a WAL sender at this position. */
  Walsender stream(WalReceiver standby, long from) {
    Walsender sender = new Walsender(this, standby, from);
    senders.add(sender);
    standby(sender).locked = locked; // The lock reaches the standby with the WAL.
    sender.pump();
    return sender;
  }

  /** Terminates all WAL senders. Their replacements use the current synchronous standbys. */
  public void replaceWalsenders() {
    List.copyOf(senders).forEach(Walsender::closeAtSource);
  }

  void pump() {
    senders.forEach(Walsender::pump);
  }

  void closed(Walsender stream) {
    senders.remove(stream);
  }

  void confirmed(Walsender by) {
    if (!recovery) {
      waiting.confirmed(by, senders);
    }
  }

  /**
   * Sets the synchronous standbys. A WAL sender is signaled before a new session shows the setting,
   * and handles signals before it reads a confirmation. The checkpointer reads the setting later,
   * sometimes only after a checkpoint.
   */
  public void list(InSyncSet next) {
    directory().list = next;
    for (Walsender sender : senders) {
      scheduler.in(
          life, scheduler.between(0, Scheduler.MILLI), () -> sender.reload(directory().list));
    }
    long busy = scheduler.chance(0.1) ? 1000 : 30;
    long delay = scheduler.around(busy * Scheduler.MILLI);
    scheduler.in(
        life, Math.max(delay, checkpointerBusyUntil - scheduler.now()), this::checkpointed);
  }

  /** A checkpoint at full speed keeps the checkpointer from reading the configuration. */
  public void occupyCheckpointer(long duration) {
    checkpointerBusyUntil = scheduler.now() + duration;
  }

  /**
   * Whether the checkpointer has read the newest setting. That is visible only while it is idle.
   */
  public boolean hasCheckpointerRead() {
    return directory().list.equals(read);
  }

  public InSyncSet list() {
    return directory().list;
  }

  /** Performs a checkpoint. The checkpointer reads the configuration first. */
  public void checkpointed() {
    read = directory().list;
    waiting.flag(!read.isEmpty());
  }

  /** Models {@code pg_promote}: after a delay, the server accepts writes on a new timeline. */
  public void promote(Epoch epoch, int number) {
    reception().endReceiver();
    directory().upstream = Optional.empty();
    afterReplay(
        scheduler.around(20 * Scheduler.MILLI),
        () -> {
          if (!recovery) {
            return;
          }
          Point end = directory().written();
          recovery = false;
          locked = false;
          unconfirmed = -1;
          directory().becomePrimarys();
          directory().flush(new Point(end.timeline().fork(number, end.index()), end.index() + 1));
          commits().begin(end.index() + 1);
          promotionEpoch = epoch;
          place.watch().promoted(this, epoch);
          pump();
        });
  }

  /** Commits a transaction; the callback runs only if the client gets an answer. */
  public void commit(LongConsumer done) {
    commits().commit(done);
  }

  private Commits commits() {
    return Objects.requireNonNull(commits);
  }

  public long inserted() {
    return commits().inserted();
  }

  /** Returns the last record that a reader can see. */
  public long visible() {
    return recovery ? reception().replayed() : commits().visible();
  }

  /** Writes a record that no client waits for, such as a checkpoint or a probe. */
  public void log() {
    if (!recovery && isAlive() && commits != null) {
      commits.log();
    }
  }

  /** A fast stop begins: sessions end, and waiting commits get no answer. */
  public void beginStop() {
    stopping = true;
    waiting.endAll();
    log();
  }

  /** Notes that the last record is written and sent, although some processes still run. */
  public void completeShutdown() {
    shutDown = true;
  }

  public boolean isShutDown() {
    return shutDown;
  }

  /** Whether all WAL is flushed, and every streaming standby has it. */
  public boolean isDrained() {
    return recovery || (directory().flushed().index() >= inserted() && haveAll());
  }

  private boolean haveAll() {
    return senders.stream().allMatch(each -> each.confirmed() >= directory().flushed().index());
  }

  public boolean streamsTo(Copy standby) {
    return senders.stream().anyMatch(each -> each.copy().equals(standby));
  }

  /** Whether all WAL is flushed, and this standby is streaming and has it. */
  public boolean hasAll(Copy standby) {
    return directory().flushed().index() >= inserted()
        && senders.stream()
            .filter(each -> each.copy().equals(standby))
            .anyMatch(each -> each.confirmed() >= directory().flushed().index());
  }

  public ReplicationSeen view() {
    Point at = recovery ? directory().written() : directory().flushed();
    return new ReplicationSeen(
        new ReplicationView(
                recovery,
                at.position().timeline(),
                at.position().lsn(),
                senders.stream().map(each -> each.view(isRemoteApply())).toList(),
                isReceiving(),
                reception == null ? Lsn.ZERO : reception.sourceEnd(),
                reception == null || !recovery || rejectsLogins()
                    ? Lsn.ZERO
                    : Point.lsn(reception.replayed()))
            .withWithoutWorkers(!subscribes && !locked && !rejectsLogins()));
  }

  /** Adds WAL that was copied from another member, and replays it. */
  public void extend(Point end) {
    directory().write(end);
    directory().flush(end);
    reception().replay();
  }
}
