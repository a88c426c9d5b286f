package dev.regent.core.values;

import dev.regent.protocol.values.Position;
import java.util.List;

/**
 * The result of fetching WAL from the archive and from other members.
 *
 * @param end the end of the local WAL afterwards
 * @param failures why WAL may have been left behind, as clauses for a message to the operator
 * @param newestTimeline the highest timeline for which a source has a history file, even if the
 *     local WAL cannot follow that timeline; 0 if no source has a newer timeline
 */
public record FetchedWal(Position end, List<String> failures, int newestTimeline) {
  public FetchedWal {
    failures = List.copyOf(failures);
  }

  /** Returns the same result with another end of the WAL. */
  public FetchedWal endingAt(Position position) {
    return new FetchedWal(position, failures, newestTimeline);
  }
}
