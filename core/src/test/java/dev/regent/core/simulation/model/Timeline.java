package dev.regent.core.simulation.model;

import org.jspecify.annotations.Nullable;

/**
 * The WAL of one promotion. Two promotions with the same timeline number are still different
 * timelines. PostgreSQL cannot distinguish them, but the recorded history must (S13).
 */
public final class Timeline {
  private final int number;
  private final @Nullable Timeline parent;
  private final long switchAt;

  /** The last write that was acknowledged, and the last one that a client has read. */
  private long acknowledged = -1;

  private long shown = -1;

  /** The last acknowledged write that waited for standbys. */
  private long kept = -1;

  private long forfeited = -1;

  /** Whether an operator has agreed to replace the history that begins with this timeline. */
  private boolean replaceable;

  private Timeline(int number, @Nullable Timeline parent, long switchAt) {
    this.number = number;
    this.parent = parent;
    this.switchAt = switchAt;
  }

  public static Timeline first() {
    return new Timeline(1, null, 0);
  }

  public Timeline fork(int next, long at) {
    return new Timeline(next, this, at);
  }

  private Timeline root() {
    return parent == null ? this : parent.root();
  }

  /** An operator restores the cluster or undoes a restore, and so gives up this history. */
  public void allowReplacement() {
    root().replaceable = true;
  }

  /** Whether the other timeline belongs to another history, which may lack this one's writes. */
  public boolean mayBeReplacedBy(Timeline other) {
    return root().replaceable && root() != other.root();
  }

  public int number() {
    return number;
  }

  public @Nullable Timeline parent() {
    return parent;
  }

  public long switchAt() {
    return switchAt;
  }

  public long acknowledged() {
    return acknowledged;
  }

  public long kept() {
    return kept;
  }

  public void keep(long index) {
    kept = Math.max(kept, index);
  }

  public long shown() {
    return shown;
  }

  public void acknowledge(long index) {
    acknowledged = Math.max(acknowledged, index);
  }

  public void show(long index) {
    shown = Math.max(shown, index);
  }

  /** Returns the last write that waited for standbys, even if a fault has since discarded it. */
  public long everKept() {
    return Math.max(kept, forfeited);
  }

  /** A fault outside the guarantee takes back all writes after this one. */
  public void forfeitAfter(long index) {
    forfeited = everKept();
    kept = Math.min(kept, index);
    acknowledged = Math.min(acknowledged, index);
    shown = Math.min(shown, index);
  }
}
