package dev.regent.core.simulation.model;

import dev.regent.core.simulation.engine.Life;
import dev.regent.protocol.values.MemberId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Models the firewall fence, with the kernel's timer. It can also model a broken fence, which stays
 * open while PostgreSQL runs, admits all readers, and blocks nothing.
 */
public final class Kernel {
  private final boolean works;
  private long accessUntil = Long.MIN_VALUE;
  private long limitedUntil = Long.MIN_VALUE;
  private long holdUntil = Long.MIN_VALUE;
  private final List<HeldAnswer> held = new ArrayList<>();
  private boolean opened;
  private boolean readers;
  private Optional<MemberId> blocked = Optional.empty();

  /**
   * A response that waits in a socket. The model assumes the worst: every reset is lost, and the
   * socket sends the response as soon as the fence lets it pass, even after its server has exited.
   */
  private record HeldAnswer(Life server, Runnable delivery) {}

  public Kernel(boolean works) {
    this.works = works;
  }

  /** Reinstalls the fence with client access blocked, as a starting node does first. */
  public void install() {
    close();
    hold(Long.MIN_VALUE);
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
    deliver();
  }

  /** Sessions are held until then whenever there is no lease. */
  public void hold(long until) {
    holdUntil = until;
  }

  public boolean holdsSessions(long now) {
    return now < holdUntil && !isAccessOpen(now);
  }

  public boolean hasHeldAnswers() {
    return !held.isEmpty();
  }

  public void withhold(Life server, Runnable delivery) {
    held.add(new HeldAnswer(server, delivery));
  }

  /** Discards the responses of servers that have exited. */
  public void resetOrphans() {
    held.removeIf(answer -> answer.server().isDead());
  }

  private void deliver() {
    held.forEach(answer -> answer.delivery().run());
    held.clear();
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
    if (admitted) {
      deliver();
    }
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
