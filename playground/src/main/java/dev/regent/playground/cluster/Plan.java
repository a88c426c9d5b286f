package dev.regent.playground.cluster;

import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.PostgresBinaries;

/**
 * Describes the cluster to create.
 *
 * @param commitLevel the value of {@code synchronous_commit}
 * @param arbiters the number of members without a database
 * @param account the user that runs the members
 */
public record Plan(
    String commitLevel, int standbys, int arbiters, Account account, PostgresBinaries postgres) {

  /**
   * Returns how many arbiters are needed. Two data members need an arbiter as the third voter;
   * three or more need none.
   */
  public static int arbitersFor(int standbys) {
    return standbys == 1 ? 1 : 0;
  }
}
