package dev.regent.core.simulation.model;

import dev.regent.core.decision.state.Event;
import dev.regent.core.values.BegunPromotion;
import dev.regent.protocol.values.Copy;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.InSyncSet;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.protocol.values.Position;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * A data directory. Written data survives a process crash, and flushed data also a power failure.
 */
public final class DataDirectory {
  private final String systemId;

  /** How often PostgreSQL was upgraded to another major version. */
  private final int version;

  private Copy copy;
  private boolean primarys;
  private Optional<BegunPromotion> promotion = Optional.empty();
  private Timeline upgradedOn = Timeline.first();
  private Point written;
  private Point flushed;

  /** Whether it has streamed with {@code remote_write}, and so may have confirmed unflushed WAL. */
  private boolean confirmsFromMemory;

  private Epoch reported = Epoch.NONE;
  private boolean clientsWrote;

  /** The system from before the restore, if this database was restored from a backup. */
  private Optional<String> keptSystemId = Optional.empty();

  /** What the primary has stored as confirmed (S16). */
  private Position confirmed = Position.NONE;

  /** Whether it was used with asynchronous commits. */
  private boolean asynchronous;

  /** Whether the node reads where each timeline began. Most runs must be safe without that. */
  private boolean showsHistory;

  /** Whether PostgreSQL cannot start with it. */
  private boolean damaged;

  private final TableFiles files = new TableFiles();

  /** The WAL before this record has been recycled. */
  private long oldest;

  Optional<MemberId> upstream = Optional.empty();
  InSyncSet list = InSyncSet.EMPTY;

  /**
   * How far a slow replay has come, so that a restart continues there; the maximum if it is done.
   */
  long replayed = Long.MAX_VALUE;

  public DataDirectory(Copy copy, String systemId, Point content) {
    this(copy, systemId, 0, content);
  }

  private DataDirectory(Copy copy, String systemId, int version, Point content) {
    this.version = version;
    this.systemId = systemId;
    this.copy = copy;
    this.written = content;
    this.flushed = content;
  }

  public Copy copy() {
    return copy;
  }

  /** Whether a client has written to it, regardless of the response that the client got. */
  public boolean isWritten() {
    return clientsWrote;
  }

  /** A restore disables all subscriptions, and only a client can enable them again. */
  public boolean runsSubscriptions() {
    return keptSystemId.isEmpty() || clientsWrote;
  }

  void clientWrites() {
    clientsWrote = true;
  }

  /** A clone of it. */
  public DataDirectory clonedAs(Copy another) {
    DataDirectory clone = new DataDirectory(another, systemId, version, flushed);
    clone.clientsWrote = clientsWrote;
    clone.keptSystemId = keptSystemId;
    clone.showsHistory = showsHistory;
    clone.files.replaceBy(files);
    return clone;
  }

  /**
   * Returns the result of {@code pg_upgrade}: a new system with the same content and the same
   * synchronous standbys.
   */
  public DataDirectory upgradedAs(Copy another, String system) {
    DataDirectory upgraded = new DataDirectory(another, system, version + 1, flushed);
    upgraded.list = list;
    upgraded.upgradedOn = flushed.timeline();
    return upgraded;
  }

  /** Whether this database has been promoted since it was created, restored or upgraded. */
  public boolean hasServed() {
    return written().timeline().parent() != null && !written().timeline().equals(upgradedOn);
  }

  /** What {@code regent restore} makes of a backup. */
  public static DataDirectory restored(Copy copy, String system, String keptSystemId) {
    DataDirectory restored = new DataDirectory(copy, system, new Point(Timeline.first(), 10));
    restored.keptSystemId = Optional.of(keptSystemId);
    return restored;
  }

  /** Whether a member keeps this directory when the other one replaces it. */
  boolean isKeptFor(DataDirectory other) {
    return other.keptSystemId.map(systemId::equals).orElse(version < other.version);
  }

  /** Gives the directory another copy id: it may lack what it confirmed (S4). */
  public void becomes(Copy another) {
    copy = another;
  }

  public boolean confirmsFromMemory() {
    return confirmsFromMemory;
  }

  void confirmsFromMemory(boolean next) {
    confirmsFromMemory = next;
  }

  /** Notes that the node has reported the server's promotion. */
  public void reported(Epoch epoch) {
    reported = epoch;
  }

  /**
   * Returns the epoch of the last completed promotion. A promotion may be recorded before it
   * completes.
   */
  public Epoch reported() {
    return reported;
  }

  /** Completes a promotion, which flushes all received WAL (S4). */
  public void isPrimary() {
    confirmsFromMemory = false;
  }

  /** A copy of what is on the disk now. */
  public DataDirectory savedAs(Copy another) {
    DataDirectory saved = clonedAs(another);
    saved.primarys = primarys;
    saved.asynchronous = asynchronous;
    saved.damaged = damaged;
    saved.promotion = promotion;
    saved.upgradedOn = upgradedOn;
    return saved;
  }

  /** A snapshot of the disk, which keeps the copy id and all of Regent's files. */
  public DataDirectory snapshot() {
    showsHistory = true;
    DataDirectory snapshot = savedAs(copy);
    snapshot.confirmed = confirmed;
    snapshot.reported = reported;
    return snapshot;
  }

  public TableFiles files() {
    return files;
  }

  public void damage() {
    damaged = true;
  }

  public boolean isDamaged() {
    return damaged;
  }

  public void recycleBefore(long index) {
    oldest = Math.max(oldest, index);
  }

  /** Whether it still has the WAL that follows this record. */
  public boolean hasWalAfter(long index) {
    return oldest <= index;
  }

  /** Whether its WAL can be read back to the point at which the other WAL branched off. */
  public boolean reachesBackTo(Point other) {
    return !damaged && other.holds(written.at(oldest).timeline(), oldest);
  }

  public Position confirmed() {
    return confirmed;
  }

  public void confirmed(Position next) {
    confirmed = next;
  }

  void usedAt(Level level) {
    asynchronous |= !level.waits();
  }

  public boolean wasAsynchronous() {
    return asynchronous;
  }

  /** Whether the server would start as a primary without a signal file. */
  boolean isPrimarys() {
    return primarys;
  }

  void becomePrimarys() {
    primarys = true;
  }

  public Point written() {
    return written;
  }

  public Point flushed() {
    return flushed;
  }

  /** Writes received WAL, which may contain client writes. */
  public void write(Point to) {
    written = to;
    clientsWrote = true;
  }

  /** Flushes up to this point. A late request for an earlier point has no effect. */
  public void flush(Point to) {
    if (to.index() > flushed.index()) {
      flushed = to;
    }
    if (to.index() > written.index()) {
      written = to;
    }
  }

  /** Discards WAL that was written but not flushed. */
  public void losePower() {
    written = flushed;
  }

  public void promoting(BegunPromotion begun) {
    promotion = Optional.of(begun);
  }

  public String systemId() {
    return systemId;
  }

  public Event.Directory seen() {
    Map<Integer, Lsn> starts = new HashMap<>();
    for (Timeline each = written.timeline(); showsHistory && each != null; each = each.parent()) {
      starts.put(each.number(), Point.lsn(each.switchAt()));
    }
    return new Event.Directory(
        Optional.of(copy), Optional.of(systemId), promotion, Optional.empty(), starts);
  }
}
