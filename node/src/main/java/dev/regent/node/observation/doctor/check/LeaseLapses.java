package dev.regent.node.observation.doctor.check;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.observation.doctor.Check;
import dev.regent.node.observation.history.Entry;
import dev.regent.node.observation.report.Change;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Gives a hint if this member's lease has lapsed repeatedly. In a lapse, the primary blocks its
 * clients and then admits them again without having been replaced. This happens when a machine or
 * the network pauses for longer than the lease.
 */
public record LeaseLapses(Supplier<List<Entry>> history, Supplier<Instant> clock, Duration lease)
    implements Check {
  private static final Duration PERIOD = Duration.ofDays(1);
  private static final int REPEATED = 2;

  /**
   * Events that explain blocked client access. If one of them occurs while access is blocked, the
   * interruption is not counted as a lapse.
   */
  private static final Set<String> ROLE_CHANGES =
      Stream.of(
              Change.Kind.FAILOVER,
              Change.Kind.SWITCHOVER,
              Change.Kind.START,
              Change.Kind.DEMOTION,
              Change.Kind.DATABASE,
              Change.Kind.REJOIN)
          .map(Change.Kind::key)
          .collect(Collectors.toUnmodifiableSet());

  @Override
  public List<Finding> findings() throws IOException {
    Instant since = clock.get().minus(PERIOD);
    int lapses = 0;
    boolean isBlocked = false;
    // A planned stop, such as for an upgrade, is recorded before the clients are blocked.
    boolean hasSteppedDown = false;
    for (Entry entry : history.get()) {
      if (ROLE_CHANGES.contains(entry.kind())) {
        isBlocked = false;
        hasSteppedDown |= entry.kind().equals(Change.Kind.DEMOTION.key());
      } else if (entry.kind().equals(Change.Kind.ACCESS.key())) {
        JsonNode event = PlainJson.mapper().readTree(entry.json());
        boolean isOpen = event.path("facts").path("open").asBoolean();
        if (isOpen && isBlocked && Instant.parse(event.path("at").asText()).isAfter(since)) {
          lapses++;
        }
        isBlocked = !isOpen && !hasSteppedDown;
        hasSteppedDown &= !isOpen;
      }
    }
    return lapses < REPEATED
        ? List.of()
        : List.of(
            Finding.hint(
                ProblemCode.LEASE_LAPSES,
                ("the primary has blocked its clients %d times within the last day without"
                        + " being replaced, probably because its lease of %d ms expired")
                    .formatted(lapses, lease.toMillis()),
                "if machines or the network pause now and then, raise regent.timing.lease"
                    + " and do a rolling restart"));
  }
}
