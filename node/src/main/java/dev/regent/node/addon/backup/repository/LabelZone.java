package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.BackupException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the time zone of a backup's label. pgBackRest builds labels from the local time, and
 * requires them to increase. Regent uses UTC, but an earlier label may be from a zone further east.
 */
final class LabelZone {
  private static final Pattern LATEST =
      Pattern.compile("not later than latest backup label '(?:\\S+_)?(\\d{8}-\\d{6})[FDI]'");
  private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss");

  /** The largest offset of any time zone. A label that is further ahead shows a wrong clock. */
  private static final Duration MAX_OFFSET = Duration.ofHours(14);

  private LabelZone() {}

  /**
   * Returns the value of {@code TZ} that is closest to UTC, and with which a backup gets a later
   * label than the one in this error. Returns empty for any other error.
   */
  static Optional<String> after(BackupException failure, Instant now) {
    Matcher label = LATEST.matcher(failure.output());
    if (!label.find()) {
      return Optional.empty();
    }
    Instant latest = LocalDateTime.parse(label.group(1), FORMAT).toInstant(ZoneOffset.UTC);
    Duration ahead = Duration.between(now, latest);
    long minutes = Math.max(0, ahead.toMinutes()) + 1;
    // POSIX counts offsets to the east as negative.
    return ahead.compareTo(MAX_OFFSET) > 0
        ? Optional.empty()
        : Optional.of("UTC-%d:%02d".formatted(minutes / 60, minutes % 60));
  }
}
