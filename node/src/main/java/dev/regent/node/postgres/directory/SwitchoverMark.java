package dev.regent.node.postgres.directory;

import dev.regent.node.disk.Mark;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/** The time of the last switchover that damage has caused (S20). A clone includes the file. */
public final class SwitchoverMark extends Mark {
  public static final String NAME = "regent.switched-over";

  public SwitchoverMark(Path directory) {
    super(directory, NAME);
  }

  public void setNow() throws IOException {
    set(Instant.now().truncatedTo(ChronoUnit.SECONDS).toString());
  }

  /**
   * Returns the time since then; empty if the file is missing or damaged. A time from a clock that
   * was ahead is replaced by the present, so that the limit applies, but only once.
   */
  public Optional<Duration> age() {
    try {
      Optional<Duration> age = text().map(it -> Duration.between(Instant.parse(it), Instant.now()));
      if (age.filter(Duration::isNegative).isEmpty()) {
        return age;
      }
      setNow();
      return Optional.of(Duration.ZERO);
    } catch (IOException | DateTimeParseException e) {
      return Optional.empty();
    }
  }
}
