package dev.regent.node.cli.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.protocol.messages.Answer;
import dev.regent.protocol.text.PlainJson;
import dev.regent.protocol.values.Shortfall;

/** A node's answer to a command. */
public sealed interface Outcome {
  /**
   * The command was accepted and is in progress.
   *
   * @param document the complete response
   */
  record Accepted(String sentence, JsonNode document) implements Outcome {}

  /** The command was not accepted, or that is unknown. */
  record Declined(String reason, Kind kind, Shortfall shortfall) implements Outcome {
    Declined(String reason, Kind kind) {
      this(reason, kind, Shortfall.NONE);
    }

    /** Reads a member's rejection. The protocol supplies the fields that older versions omit. */
    static Declined of(JsonNode document) throws JsonProcessingException {
      Answer.Declined answer =
          new Answer.Declined(
              document.path("reason").asText("the member gave no reason"),
              document.path("passing").asBoolean(),
              PlainJson.mapper().treeToValue(document.get("shortfall"), Shortfall.class));
      return new Declined(
          answer.reason(), answer.passing() ? Kind.TEMPORARY : Kind.FINAL, answer.shortfall());
    }

    /** What a client can conclude from the answer. */
    public enum Kind {
      /** A retry is pointless. */
      FINAL,

      /** A retry may succeed. */
      TEMPORARY,

      /** The node did not answer in time, and may still carry out the command. */
      TIMED_OUT
    }

    public boolean hasTimedOut() {
      return kind == Kind.TIMED_OUT;
    }
  }
}
