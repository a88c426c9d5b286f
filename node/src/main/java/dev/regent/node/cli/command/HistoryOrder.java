package dev.regent.node.cli.command;

import com.fasterxml.jackson.databind.JsonNode;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Merges the members' histories by time. An entry that was written while its member's clock was
 * ahead keeps its timestamp, but is placed before the entries that followed the correction.
 */
final class HistoryOrder {
  /** A member numbers some entries a few seconds after they have happened. */
  static final Duration TOLERANCE = Duration.ofMinutes(1);

  private record Placed(Instant place, JsonNode entry) {}

  private HistoryOrder() {}

  /** Each history must be in the order of its numbers. */
  static List<JsonNode> merged(List<List<JsonNode>> histories) {
    List<Placed> all = new ArrayList<>();
    histories.forEach(history -> all.addAll(placed(history)));
    return all.stream().sorted(Comparator.comparing(Placed::place)).map(Placed::entry).toList();
  }

  static Instant timeOf(JsonNode entry) {
    return Instant.parse(entry.path("at").asText());
  }

  private static List<Placed> placed(List<JsonNode> history) {
    List<Instant> times = history.stream().map(HistoryOrder::timeOf).toList();
    List<Placed> placed = new ArrayList<>();
    int lastCorrect = 0;
    for (int i = 0; i < times.size(); i++) {
      // A time before the last correct entry shows a clock that was behind, not a correction.
      Instant from = times.get(lastCorrect).minus(TOLERANCE);
      Instant to = times.get(i).minus(TOLERANCE);
      Instant place =
          times.subList(i + 1, times.size()).stream()
              .filter(later -> later.isAfter(from) && later.isBefore(to))
              .findFirst()
              .orElse(times.get(i));
      if (place.equals(times.get(i)) && place.isAfter(from)) {
        lastCorrect = i;
      }
      placed.add(new Placed(place, history.get(i)));
    }
    return placed;
  }
}
