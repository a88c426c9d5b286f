package dev.regent.core.simulation.exhaustive;

/**
 * The remaining budget of events, which bounds the search.
 *
 * @param faults the number of faults, of any kind that the root allows
 * @param writes the number of client writes
 * @param waits how often slightly more than a lease may pass
 */
public record Allowance(int faults, int writes, int waits) {
  static final Allowance NONE = new Allowance(0, 0, 0);
  static final Allowance ONE_EACH = new Allowance(1, 1, 1);

  Allowance afterFault() {
    return new Allowance(faults - 1, writes, waits);
  }

  Allowance afterWrite() {
    return new Allowance(faults, writes - 1, waits);
  }

  Allowance afterWait() {
    return new Allowance(faults, writes, waits - 1);
  }
}
