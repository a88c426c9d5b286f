package dev.regent.node.simulation.model;

import dev.regent.protocol.values.MemberId;
import java.util.Optional;

/**
 * Models the firewall fence, with the kernel's timer. It can also model a broken fence, which stays
 * open while PostgreSQL runs, admits all readers, and blocks nothing.
 */
public final class Kernel {
  private final boolean works;
  private long accessUntil = Long.MIN_VALUE;
  private long limitedUntil = Long.MIN_VALUE;
  private boolean opened;
  private boolean readers;
  private Optional<MemberId> blocked = Optional.empty();

  public Kernel(boolean works) {
    this.works = works;
  }

  /** Reinstalls the fence with client access blocked, as a starting node does first. */
  public void install() {
    close();
    readers = false;
    blocked = Optional.empty();
  }

  public boolean isAccessOpen(long now) {
    return works ? now < accessUntil : opened;
  }

  /**
   * Notes that a new server starts. Even a broken fence is closed until it is opened for that
   * server.
   */
  void serverStarts() {
    opened = false;
  }

  /** Whether the lease element exists, which a delete requires. */
  public boolean hasElement(long now) {
    return now < accessUntil;
  }

  public void open(long until) {
    accessUntil = until;
    opened = true;
  }

  public void close() {
    limitedUntil = Long.MIN_VALUE;
    accessUntil = Long.MIN_VALUE;
  }

  /** Client access may be opened until then. */
  public void prepare(long until) {
    limitedUntil = until;
  }

  /** Uses up the preparation, and returns whether it was still valid. */
  public boolean takePrepared(long now) {
    boolean prepared = now < limitedUntil;
    limitedUntil = Long.MIN_VALUE;
    return prepared;
  }

  public boolean admitsReaders() {
    return !works || readers;
  }

  public void readers(boolean admitted) {
    readers = admitted;
  }

  public void block(Optional<MemberId> upstream) {
    blocked = upstream;
  }

  /** Whether this machine may send to that member's PostgreSQL. */
  public boolean mayReach(MemberId member) {
    return !works || !blocked.equals(Optional.of(member));
  }

  public boolean works() {
    return works;
  }
}
