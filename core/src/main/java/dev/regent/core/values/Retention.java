package dev.regent.core.values;

import dev.regent.protocol.values.PromotionRecord;
import java.util.List;
import java.util.Optional;

/**
 * What a rewind or a clone must preserve of the old data directory (S16).
 *
 * <p>Surplus WAL that contains a commit is always saved. If that fails, and the commits may have
 * been acknowledged, a rewind fails too, and a clone sets the whole directory aside.
 *
 * @param history the promotions of the directory's database system, which show where its surplus
 *     WAL begins; empty if no WAL is to be saved
 * @param doubt why the surplus WAL may contain acknowledged commits, as a clause for a message. The
 *     actuator adds one reason that only it knows: the directory was used with asynchronous commits
 * @param sourceSystem the database system that the source was expected to have. A clone of another
 *     one fails, because the rest was not decided for it; a source may just have undone a restore
 */
public record Retention(
    Scope scope,
    List<PromotionRecord> history,
    Optional<String> doubt,
    Optional<String> sourceSystem) {
  public static final Retention NONE = new Retention(Scope.WAL, List.of(), Optional.empty());

  /** How much is preserved. */
  public enum Scope {
    /** Only the surplus WAL is saved. */
    WAL,
    /** The directory cannot be read, and is set aside as a precaution. */
    DAMAGED,
    /** The directory is set aside until an operator deletes it. */
    DIVERGED
  }

  public Retention {
    history = List.copyOf(history);
  }

  public Retention(Scope scope, List<PromotionRecord> history, Optional<String> doubt) {
    this(scope, history, doubt, Optional.empty());
  }

  /** Whether a clone of this database system may replace the directory. */
  public boolean accepts(String systemId) {
    return sourceSystem.map(systemId::equals).orElse(true);
  }

  @Override
  public String toString() {
    return history.isEmpty() && scope == Scope.WAL
        ? "nothing"
        : scope + doubt.map(it -> ", because " + it).orElse("");
  }
}
