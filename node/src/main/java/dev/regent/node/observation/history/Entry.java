package dev.regent.node.observation.history;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.core.report.Change;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.text.PlainText;
import dev.regent.protocol.values.MemberId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;

/**
 * One change in the history.
 *
 * @param number the entry's number, which grows by one with each entry of a member
 * @param kind {@link Change.Kind#key}
 * @param json the complete entry as JSON in one line
 */
public record Entry(long number, String kind, String json) {
  private static final ObjectMapper JSON = PlainJson.mapper();

  /**
   * The maximum length of the description in characters. A description may quote a long PostgreSQL
   * message.
   */
  private static final int MAX_SENTENCE_LENGTH = 4000;

  /** One line of the history file. */
  record Stored(
      long number, String at, String member, String kind, String sentence, Map<String, ?> facts) {}

  static Entry of(long number, Instant at, MemberId member, Change change) {
    String json =
        JSON.valueToTree(
                new Stored(
                    number,
                    at.truncatedTo(ChronoUnit.MILLIS).toString(),
                    member.name(),
                    change.kind().key(),
                    PlainText.of(change.sentence(), MAX_SENTENCE_LENGTH),
                    change.facts()))
            .toString();
    return new Entry(number, change.kind().key(), json);
  }

  /** Reads an entry; empty if the line is incomplete after a crash. */
  static Optional<Entry> read(String line) {
    try {
      JsonNode entry = JSON.readTree(line);
      return entry.path("number").isNumber()
          ? Optional.of(new Entry(entry.path("number").asLong(), entry.path("kind").asText(), line))
          : Optional.empty();
    } catch (JsonProcessingException e) {
      return Optional.empty();
    }
  }
}
