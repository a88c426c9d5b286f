package dev.regent.protocol.status;

import java.util.Optional;

/**
 * A folder in which a member has saved WAL that the primary lacks.
 *
 * @param folder the folder's absolute path on that member
 * @param commits how many transactions the WAL commits or prepares, without those that the node
 *     uses to flush WAL; empty if the WAL cannot be read
 */
public record SavedWalFolder(String folder, Optional<Long> commits) {
  /** Why the commits matter even if they waited for a standby. */
  public static final String MEANING =
      "clients may have seen these commits succeed, for example after a cancel request";

  /** Returns a phrase that names the number of commits and the folder. */
  public String describe() {
    return "%s that the primary lacks in %s".formatted(count(commits), folder);
  }

  /** Formats a number of commits, such as {@code 1 commit}. */
  public static String count(Optional<Long> commits) {
    return commits
        .map(number -> number == 1 ? "1 commit" : number + " commits")
        .orElse("an unknown number of commits");
  }
}
