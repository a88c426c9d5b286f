package dev.regent.node.addon.backup.member;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.api.Check;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the options that pgBackRest ignores, usually because they are misspelled. */
record IgnoredOptions(Supplier<Optional<Repository>> repository) implements Check {
  @Override
  public List<Finding> findings() throws IOException, InterruptedException {
    Optional<Repository> current = repository.get();
    try {
      return current.isEmpty()
          ? List.of()
          : current.get().pgBackRest().warnings().stream().map(IgnoredOptions::finding).toList();
    } catch (BackupException e) {
      return List.of(); // The status reports a pgBackRest that is missing or fails.
    }
  }

  private static Finding finding(String warning) {
    return Finding.warning(
        ProblemCode.CONFIG_INVALID,
        "pgBackRest ignores an option: " + warning,
        "correct the option in regent.backup.options, then run regent reload; or correct the"
            + " PGBACKREST_ variable, then restart the node");
  }
}
