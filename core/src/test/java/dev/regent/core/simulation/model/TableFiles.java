package dev.regent.core.simulation.model;

import dev.regent.core.values.Health;
import dev.regent.protocol.values.Suspect;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * The damage to a data directory's files with which PostgreSQL still runs. Clones and rewinds copy
 * it, and streaming neither spreads nor removes it.
 */
public final class TableFiles {
  /** The number of files that can be damaged. */
  public static final int COUNT = 2;

  private final SortedSet<Integer> damaged = new TreeSet<>();

  /** The damage that a query or an examination has met. */
  private final SortedSet<Integer> noticed = new TreeSet<>();

  private boolean hasLostRows;
  private boolean rejectsLogins;

  public void damage(int file) {
    damaged.add(file);
  }

  /** Reads the file, and returns whether it is intact. */
  public boolean read(int file) {
    if (damaged.contains(file)) {
      noticed.add(file);
    }
    return isIntact(file);
  }

  public boolean isIntact(int file) {
    return !damaged.contains(file);
  }

  /** Whether this directory has an intact file that is damaged in the other one. */
  public boolean hasIntactFileThatIsDamagedIn(TableFiles other) {
    return !damaged.containsAll(other.damaged);
  }

  public void loseRows() {
    hasLostRows = true;
  }

  public boolean hasLostRows() {
    return hasLostRows;
  }

  /** Damages the catalog of roles. Open sessions and streams continue. */
  public void damageRoles() {
    rejectsLogins = true;
  }

  public boolean rejectsLogins() {
    return rejectsLogins;
  }

  public void acceptLoss() {
    hasLostRows = false;
  }

  /** Rewrites the tables, as an operator does after a report. */
  public void rewrite() {
    damaged.clear();
    noticed.clear();
  }

  public void replaceBy(TableFiles source) {
    rewrite();
    damaged.addAll(source.damaged);
    hasLostRows = source.hasLostRows;
    rejectsLogins = source.rejectsLogins;
  }

  /** Returns what the node's probe reports. */
  public Optional<Health> fault() {
    if (hasLostRows) {
      return Optional.of(new Health.Faulty("rows are lost", Health.Extent.ROWS, true));
    }
    if (rejectsLogins) {
      return Optional.of(new Health.Faulty("logins fail", Health.Extent.SERVER, true));
    }
    return noticed.isEmpty()
        ? Optional.empty()
        : Optional.of(
            new Health.Faulty(
                "an invalid page",
                Health.Extent.FILE,
                true,
                Suspect.ofFile(noticed.first().toString(), 0)));
  }

  /** Answers another member's request to examine the place of its fault. */
  public Suspect.Examined examine(Suspect suspect) {
    return new Suspect.Examined(
        suspect,
        suspect.file().isEmpty()
            ? !hasLostRows && !rejectsLogins
            : read(Integer.parseInt(suspect.file())));
  }
}
