package dev.regent.node.addon.backup.find;

import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.Lsn;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Something in the WAL that an operator may want to restore to, or undo.
 *
 * @param time the time of the commit or the restore point
 * @param transaction the transaction's 32-bit ID; empty for a restore point
 * @param database the database's name, or its OID if the name is unknown; empty for a restore point
 * @param names the first of the tables, or the name of the restore point
 * @param more how many further tables the event has
 * @param rows how many rows were deleted or updated
 * @param position the target of a restore that has the earlier commits, but not this event
 */
public record Event(
    Kind kind,
    Instant time,
    Optional<Long> transaction,
    Optional<String> database,
    List<String> names,
    int more,
    long rows,
    Lsn position) {

  /** What happened. */
  public enum Kind {
    DELETE,
    UPDATE,
    DROP_TABLE,
    /** The WAL does not tell {@code TRUNCATE} from a rewrite, such as {@code VACUUM FULL}. */
    TRUNCATE_OR_REWRITE,
    DROP_DATABASE,
    RESTORE_POINT
  }

  /** Returns a text for a terminal, such as {@code deleted 48,211 rows of sale}. */
  public String describe() {
    String objects =
        names.stream().map(PlainText::of).collect(Collectors.joining(", "))
            + (more == 0 ? "" : " and %d more".formatted(more));
    String count = String.format(Locale.ROOT, "%,d %s of ", rows, rows == 1 ? "row" : "rows");
    return switch (kind) {
      case DELETE -> "deleted " + count + objects;
      case UPDATE -> "updated " + count + objects;
      case DROP_TABLE -> "dropped " + objects;
      case TRUNCATE_OR_REWRITE -> "truncated or rewrote " + objects;
      case DROP_DATABASE -> "dropped the database";
      case RESTORE_POINT -> "restore point " + objects;
    };
  }
}
