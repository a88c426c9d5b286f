package dev.regent.protocol.values;

/**
 * The number of a primary's term. Only an election increases it (S1). The exception is a forced
 * promotion, which jumps ahead by a million or more and so begins a new generation of epochs. The
 * new epoch is then higher than every epoch for which the lost members may have voted.
 */
public record Epoch(long number) implements Comparable<Epoch> {
  /** The epoch before the first election. */
  public static final Epoch NONE = new Epoch(0);

  private static final long GENERATION = 1_000_000;

  /** Rejects negative numbers. */
  public Epoch {
    if (number < 0) {
      throw new IllegalArgumentException("epoch " + number + " is negative");
    }
  }

  /** The epoch that follows this one. */
  public Epoch next() {
    return new Epoch(number + 1);
  }

  /**
   * Returns the first epoch of the next generation.
   *
   * @param least a lower bound for the new generation's number
   */
  public Epoch nextGeneration(long least) {
    return new Epoch(Math.max(generation() + 1, least) * GENERATION + 1);
  }

  /** The generation; 0 before the first forced promotion. */
  public long generation() {
    return number / GENERATION;
  }

  /** The number within the generation, from 1. */
  public long place() {
    return number % GENERATION;
  }

  /** Whether this epoch is strictly higher than the other. */
  public boolean isAfter(Epoch other) {
    return number > other.number;
  }

  /** The higher of two epochs. */
  public static Epoch max(Epoch a, Epoch b) {
    return a.isAfter(b) ? a : b;
  }

  @Override
  public int compareTo(Epoch other) {
    return Long.compare(number, other.number);
  }

  /** Formats the epoch like {@code 3}, or like {@code 1:3} after a forced promotion. */
  @Override
  public String toString() {
    return generation() == 0 ? Long.toString(number) : "%d:%d".formatted(generation(), place());
  }
}
