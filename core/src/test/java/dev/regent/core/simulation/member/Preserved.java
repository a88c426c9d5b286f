package dev.regent.core.simulation.member;

/** What remains of a data directory after a rewind or a clone. */
public enum Preserved {
  NOTHING,
  SURPLUS_WAL,
  EVERYTHING
}
