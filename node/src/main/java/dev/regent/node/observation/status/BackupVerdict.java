package dev.regent.node.observation.status;

import dev.regent.protocol.status.BackupStatus;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.ClusterStatus.SummaryLine;
import dev.regent.protocol.status.ClusterStatus.Tone;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.util.List;
import java.util.Optional;

/** Summarizes the backups in one line, which is good only if no problem concerns them. */
final class BackupVerdict {
  private BackupVerdict() {}

  /** Returns the line; empty if there is neither a repository nor a problem with backups. */
  static Optional<SummaryLine> of(ClusterStatus status, List<Finding> findings) {
    Optional<String> stored = status.backups().map(BackupStatus::text);
    Optional<Finding> problem =
        findings.stream().filter(it -> it.code().name().matches(".*(ARCHIV|BACKUP).*")).findFirst();
    if (problem.isPresent()) {
      // The list of problems has the details, which follow the colon.
      String headline = problem.get().problem().split(": ", 2)[0];
      // Nothing is known to be restorable from a repository that is gone.
      String text =
          stored
              .filter(it -> problem.get().code() != ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE)
              .map(it -> it.startsWith(headline) ? it : headline + "; " + it)
              .orElse(headline);
      return Optional.of(line(text, problem.get().tone(), problem));
    }
    return stored.map(text -> withoutProblem(status, text));
  }

  private static SummaryLine withoutProblem(ClusterStatus status, String text) {
    if (status.servingPrimary().isEmpty()) {
      return line("not checked without a primary; " + text, Tone.UNKNOWN, Optional.empty());
    }
    boolean isEmpty = status.backups().filter(it -> it.restorableFrom().isEmpty()).isPresent();
    return line(text, isEmpty ? Tone.WARNING : Tone.GOOD, Optional.empty());
  }

  private static SummaryLine line(String text, Tone tone, Optional<Finding> problem) {
    return new SummaryLine("Backups", text, tone, problem.map(Finding::code));
  }
}
