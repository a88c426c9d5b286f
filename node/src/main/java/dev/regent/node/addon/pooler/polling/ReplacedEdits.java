package dev.regent.node.addon.pooler.polling;

import dev.regent.core.report.Change;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Records in the history that a pooler has replaced an edited file. Polls need no authentication,
 * so the text and the number of these entries are limited.
 */
final class ReplacedEdits {
  static final int MAX_ENTRIES = 20;

  private static final Pattern NAME = Pattern.compile("[\\w./:-]{1,180}");

  private final Consumer<Change> history;
  private final Set<List<String>> recorded = new HashSet<>();
  private int entries;

  ReplacedEdits(Consumer<Change> history) {
    this.history = history;
  }

  /** Records each copy that the poll names, unless this pooler's previous poll has named it. */
  synchronized void polled(String pooler, Map<String, String> query) {
    String address = query.getOrDefault("address", "");
    List<String> copies = List.of(query.getOrDefault("kept", "").split(",", -1));
    // A later copy may get the name of one that the operator has deleted.
    recorded.removeIf(it -> it.getFirst().equals(pooler) && !copies.contains(it.getLast()));
    for (String copy : copies) {
      if (NAME.matcher(copy).matches()
          && NAME.matcher(address).matches()
          && entries < MAX_ENTRIES
          && recorded.add(List.of(pooler, copy))) {
        entries++;
        history.accept(
            new Change(
                Change.Kind.FILES,
                "the pooler at %s has replaced an edited file, and kept it as %s in its directory for generated files"
                    .formatted(address, copy),
                Map.of("state", "kept", "pooler", address, "copy", copy)));
      }
    }
  }
}
