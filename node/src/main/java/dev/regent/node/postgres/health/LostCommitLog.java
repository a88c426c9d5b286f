package dev.regent.node.postgres.health;

import dev.regent.node.database.directory.LossMark;
import dev.regent.node.database.programs.LogLine;
import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notices that recovery has replaced a lost segment of {@code pg_xact} with zeros. PostgreSQL then
 * takes that segment's transactions for aborted, and omits their rows without an error.
 */
record LostCommitLog(Path data) {
  private static final Logger LOG = LoggerFactory.getLogger(LostCommitLog.class);

  private static final Pattern MISSING =
      Pattern.compile("file \"pg_xact/(\\p{XDigit}{4})\" doesn't exist, reading as zeroes");

  /** The number of segments after which their names wrap around. */
  private static final int SEGMENTS = 0x1000;

  /** Records the loss in the {@link LossMark}, if the line reports one. */
  void note(LogLine line) {
    Matcher missing = MISSING.matcher(line.message());
    if (line.isOfRecovery() && missing.matches() && !wasTruncated(missing.group(1))) {
      try {
        new LossMark(data).add("pg_xact/" + missing.group(1));
      } catch (IOException e) {
        LOG.error("pg_xact/{} is lost: run regent reinit for this member", missing.group(1), e);
      }
    }
  }

  /** Recovery may also meet a segment that vacuum has removed, which precedes all others. */
  private boolean wasTruncated(String segment) {
    List<Integer> distances =
        Folders.names(data.resolve("pg_xact"))
            .filter(name -> name.matches("\\p{XDigit}{4}") && !name.equals(segment))
            .map(name -> Integer.parseInt(name, 16) - Integer.parseInt(segment, 16))
            .toList();
    return !distances.isEmpty()
        && distances.stream().allMatch(it -> Math.floorMod(it, SEGMENTS) <= SEGMENTS / 2);
  }
}
