package dev.regent.node.postgres.wal;

import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.Lsn;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One line of a timeline history file.
 *
 * @param timeline an ancestor of the timeline to which the file belongs
 * @param end the LSN at which that ancestor ended
 * @param text the whole line, which also gives the reason for the switch
 */
public record TimelineSwitch(int timeline, Lsn end, String text) {
  private static final Pattern LINE =
      Pattern.compile("(?s)(\\d{1,10})\\s+(\\p{XDigit}{1,8}/\\p{XDigit}{1,8})(\\s.*)?");

  /** Parses the history file of a timeline. Throws a {@link PostgresException} if it is damaged. */
  public static List<TimelineSwitch> parse(int timeline, String history) {
    List<TimelineSwitch> lines = new ArrayList<>();
    for (String text : history.lines().toList()) {
      if (text.isBlank() || text.strip().startsWith("#")) {
        continue;
      }
      Matcher line = LINE.matcher(text.strip());
      if (!line.matches() || Long.parseLong(line.group(1)) >= timeline) {
        throw new PostgresException(
            "the history file of timeline %d is damaged: \"%s\" does not give an earlier timeline and its last LSN"
                .formatted(timeline, PlainText.of(text, 100)));
      }
      lines.add(
          new TimelineSwitch(Integer.parseInt(line.group(1)), Lsn.parse(line.group(2)), text));
    }
    return lines;
  }
}
