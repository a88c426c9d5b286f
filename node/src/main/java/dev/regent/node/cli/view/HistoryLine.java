package dev.regent.node.cli.view;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Locale;
import java.util.stream.Collectors;

/** Formats a history entry for the terminal. */
final class HistoryLine {
  private HistoryLine() {}

  /** Returns the entry's time, member, kind and description. */
  static String of(JsonNode entry) {
    return "%s  %-12s %-10s %s"
        .formatted(
            entry.path("at").asText().replace('T', ' ').replace("Z", ""),
            entry.path("member").asText(),
            entry.path("kind").asText(),
            entry.path("sentence").asText());
  }

  /** Returns the entry, followed by the stages and votes if it is a promotion. */
  static String opened(JsonNode entry) {
    JsonNode facts = entry.path("facts");
    JsonNode stages = facts.path("stagesMillis");
    if (stages.isMissingNode()) {
      return of(entry);
    }
    String took =
        stages.properties().stream()
            .map(stage -> words(stage.getKey()) + " " + stage.getValue().asText() + " ms")
            .collect(Collectors.joining(", "));
    String votes =
        facts.path("votes").valueStream().map(JsonNode::asText).collect(Collectors.joining(", "));
    return "%s%n    stages: %s%n    votes:  %s"
        .formatted(of(entry), took, votes.isEmpty() ? "none" : votes);
  }

  private static String words(String stage) {
    return stage.replaceAll("([A-Z])", " $1").toLowerCase(Locale.ROOT);
  }
}
