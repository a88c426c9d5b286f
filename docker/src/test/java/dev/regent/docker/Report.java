package dev.regent.docker;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.StreamSupport;

/**
 * The writer's final report.
 *
 * @param exitStatus 0: nothing acknowledged is lost; 1: something is; 3: it could not be checked
 */
record Report(int exitStatus, JsonNode json) {
  String run() {
    return json.path("run").asText();
  }

  long acknowledged() {
    return json.path("acknowledged").asLong();
  }

  /** Returns the number of rows that exist, including those whose acknowledgement was lost. */
  long present() {
    return acknowledged() + json.path("unknownPresent").asLong();
  }

  /** Writes that were rejected, or whose outcome the writer does not know. */
  long errors() {
    return json.path("failed").asLong(-1) + json.path("unknown").asLong(-1);
  }

  /** The longest time without any acknowledgement. */
  Duration outage() {
    return Duration.ofNanos((long) (json.path("longestGapMillis").asDouble() * 1e6));
  }

  /** Returns the longest outages, at most ten, in the order in which they happened. */
  List<Duration> longestOutages(int most) {
    return StreamSupport.stream(json.path("gaps").spliterator(), false)
        .limit(most)
        .sorted(Comparator.comparing(gap -> gap.path("beganAt").asLong()))
        .map(gap -> Duration.ofNanos((long) (gap.path("millis").asDouble() * 1e6)))
        .toList();
  }

  /** The servers that answered reads, each with the role that it reported. */
  Set<String> readersServedBy() {
    Set<String> served = new TreeSet<>();
    for (JsonNode host : json.path("reads").path("hosts")) {
      served.add(host.path("role").asText() + " " + host.path("host").asText());
    }
    return served;
  }

  /** Returns the time of the member's first acknowledgement, if any. */
  Optional<Instant> firstAcknowledgedBy(Member member) {
    return host(member).map(host -> at(host, "firstAcknowledgedAt"));
  }

  /** Returns the time of the member's last acknowledgement, if any. */
  Optional<Instant> lastAcknowledgedBy(Member member) {
    return host(member).map(host -> at(host, "lastAcknowledgedAt"));
  }

  private Optional<JsonNode> host(Member member) {
    for (JsonNode host : json.path("hosts")) {
      if (host.path("host").asText().equals(member.writerAddress())) {
        return Optional.of(host);
      }
    }
    return Optional.empty();
  }

  private static Instant at(JsonNode host, String name) {
    return Instant.ofEpochMilli(host.path(name).asLong());
  }

  /** Fails unless every acknowledged row exists once. */
  Report assertNothingLost() {
    assertThat(exitStatus).as("exit status of the writer: %s", json).isZero();
    assertThat(json.path("lost").asLong(-1)).as("lost: %s", json).isZero();
    assertThat(acknowledged()).as("acknowledged: %s", json).isPositive();
    return this;
  }

  /** Fails unless the old primary acknowledged its last row before the new one its first. */
  Report assertOneAfterTheOther(Member old, Member successor) {
    assertThat(lastAcknowledgedBy(old).orElseThrow())
        .as("the last row of %s, beside the first of %s: %s", old, successor, json)
        .isBeforeOrEqualTo(firstAcknowledgedBy(successor).orElseThrow());
    return this;
  }
}
