package dev.regent.node.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.observation.status.Statuses;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.text.PlainJson;
import dev.regent.testing.fuzz.Parser;
import java.io.IOException;
import java.util.List;

/** The parsers of the HTTP API's documents, for {@code FuzzTest}. */
public final class HttpParsers {
  private HttpParsers() {}

  public static Parser command() {
    return Parser.ofText(
            "command",
            """
            {"order":"switch-over","to":"pg-2","during":3}
            {"order":"add","member":{"name":"pg-3","role":"data","host":"pg-3","priority":1}}
            {"order":"move","member":"pg-2","host":"10.0.0.2"}
            {"order":"upgrade","version":18,"limitMillis":1000}
            {"order":"restore","systemId":"7710932276529283044"}
            {"order":"force-promotion","member":"pg-2","off":["pg-1"],"generation":1}
            """
                .lines()
                .toList(),
            text -> !CommandDocument.write(CommandDocument.read(text)).isEmpty())
        .rejectingWith(IllegalArgumentException.class)
        .withInvalid("{\"order\":\"add\",\"member\":{\"a%100000s\":1}}".formatted("b"));
  }

  public static Parser status() throws IOException {
    ObjectMapper json = PlainJson.mapper();
    ClusterStatus status = Statuses.status(Statuses.primary(true), Statuses.arbiter());
    return Parser.ofText(
            "status",
            List.of(json.writeValueAsString(status)),
            text -> PlainJson.read(json, text, ClusterStatus.class) != null)
        .rejectingWith(JsonProcessingException.class);
  }
}
