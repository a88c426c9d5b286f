package dev.regent.playground.load;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;

/**
 * The writer's verdict.
 *
 * @param exitStatus 0 if every acknowledged row exists once; 1 if a row is lost, duplicated or a
 *     phantom; 3 if no primary could be queried
 * @param report the writer's JSON report
 */
public record WriterResult(int exitStatus, JsonNode report) {

  /** The number of acknowledged rows. */
  public long acknowledged() {
    return report.path("acknowledged").asLong();
  }

  /** Returns the number of acknowledged rows that are missing, or -1 if it is unknown. */
  public long lost() {
    return report.path("lost").asLong(-1);
  }

  /** Returns the number of rows whose outcome is unknown. */
  public long unknown() {
    return report.path("unknown").asLong();
  }

  /** Returns the number of rows whose outcome is unknown and that exist on the primary. */
  public long unknownPresent() {
    return report.path("unknownPresent").asLong();
  }

  /** The longest time in which nothing was acknowledged. */
  public Duration outage() {
    return Duration.ofNanos((long) (report.path("longestGapMillis").asDouble() * 1e6));
  }

  /** A summary in a few words. */
  public String sentence() {
    return report.path("verdict").asText();
  }
}
