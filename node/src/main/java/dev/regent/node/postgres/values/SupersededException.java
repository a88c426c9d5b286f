package dev.regent.node.postgres.values;

/** A request was cancelled because a later request replaced it. */
public final class SupersededException extends RuntimeException {
  public SupersededException(String order) {
    super(order + " was cancelled by a later request");
  }
}
