package dev.regent.node.addon.backup.repository;

import dev.regent.node.addon.backup.catalog.BackupException;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Chooses the time zone of a backup's label. pgBackRest builds labels from the local time, and
 * requires them to increase. Regent uses UTC, but an earlier label may be from a zone further east,
 * or from a clock that was ahead. A zone with a sufficient offset keeps the labels in order, and
 * does not affect the times that pgBackRest records.
 */
final class LabelZone {
  private static final Pattern REJECTED =
      Pattern.compile("new backup label '(\\S+)' is not later than latest backup label '(\\S+)'");
  private static final Pattern TIME = Pattern.compile("\\d{8}-\\d{6}");
  private static final DateTimeFormatter FORMAT = DateTimeFormatter.ofPattern("uuuuMMdd-HHmmss");

  /** The bytes of a zone file between its magic word and its last two counts, which are all 0. */
  private static final int EMPTY_HEADER_BYTES = 32;

  private LabelZone() {}

  /**
   * Returns the offset from UTC with which a backup gets a later label than the latest one in this
   * error. Returns empty for any other error.
   */
  static Optional<Duration> offsetAfter(BackupException failure) {
    Matcher labels = REJECTED.matcher(failure.output());
    if (!labels.find()) {
      return Optional.empty();
    }
    // The label of a differential backup has the time of its full backup, and then its own.
    Duration ahead =
        Duration.between(times(labels.group(1)).getLast(), Collections.max(times(labels.group(2))));
    return Optional.of(ahead.plusSeconds(1));
  }

  private static List<LocalDateTime> times(String label) {
    return TIME.matcher(label)
        .results()
        .map(it -> LocalDateTime.parse(it.group(), FORMAT))
        .toList();
  }

  /**
   * Writes a zone file (RFC 8536) with this fixed offset, and returns the value of {@code TZ} that
   * selects it. The variable alone cannot express more than a day.
   */
  static String write(Duration offset, Path folder) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream zone = new DataOutputStream(bytes);
    String abbreviation = "UTC\0";
    zone.writeBytes("TZif");
    zone.write(new byte[EMPTY_HEADER_BYTES]);
    zone.writeInt(1); // The zone has one type of local time.
    zone.writeInt(abbreviation.length());
    zone.writeInt(Math.clamp(offset.toSeconds(), 0, Integer.MAX_VALUE));
    zone.writeShort(0); // The type is standard time, and has the first abbreviation.
    zone.writeBytes(abbreviation);
    return ":" + Files.write(folder.resolve("zone"), bytes.toByteArray());
  }
}
