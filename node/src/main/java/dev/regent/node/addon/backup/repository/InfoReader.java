package dev.regent.node.addon.backup.repository;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.runtime.Output;
import dev.regent.protocol.text.PlainJson;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Reads the output of {@code pgbackrest info --output=json}. It passes on one backup at a time,
 * because the JSON tree of thousands of backups would fill the heap.
 */
final class InfoReader implements Output {
  /** The catalog of more backups would take too much of the heap. */
  static final int MAX_BACKUPS = 20_000;

  /** The status code for a repository that pgBackRest cannot read. */
  private static final int UNREADABLE = 99;

  /** Matches an error that quotes a line of a file, which is binary if the passphrase is wrong. */
  private static final Pattern UNDECRYPTED =
      Pattern.compile("(FormatError: [^\\n]*? at line \\d+): [^\\n]*");

  private final Consumer<JsonNode> backups;
  private volatile JsonNode stanza = MissingNode.getInstance();
  private volatile String failure = "pgbackrest info gave no result";

  InfoReader(Consumer<JsonNode> backups) {
    this.backups = backups;
  }

  @Override
  public void read(InputStream in) throws IOException {
    // With a wrong passphrase, pgBackRest quotes binary data without escaping it.
    JsonParser json =
        PlainJson.mapper()
            .reader()
            .with(JsonReadFeature.ALLOW_UNESCAPED_CONTROL_CHARS)
            .without(JsonParser.Feature.AUTO_CLOSE_SOURCE)
            .createParser(new InputStreamReader(in, StandardCharsets.UTF_8));
    try (json) {
      if (json.nextToken() == JsonToken.START_ARRAY && json.nextToken() == JsonToken.START_OBJECT) {
        stanza = readStanza(json);
      }
    } catch (IOException | RuntimeException e) {
      failure = Failures.describe(e);
    }
    in.transferTo(OutputStream.nullOutputStream()); // A closed pipe would hide the reason.
  }

  private JsonNode readStanza(JsonParser json) throws IOException {
    ObjectNode fields = PlainJson.NODES.objectNode();
    for (String name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
      if (json.nextToken() != JsonToken.START_ARRAY || !name.equals("backup")) {
        fields.set(name, json.readValueAsTree());
        continue;
      }
      for (int count = 1; json.nextToken() == JsonToken.START_OBJECT; count++) {
        if (count > MAX_BACKUPS) {
          throw new BackupException(
              "it has more than %d backups: delete old ones with pgbackrest expire"
                  .formatted(MAX_BACKUPS));
        }
        backups.accept(json.readValueAsTree());
      }
    }
    return fields;
  }

  /** Returns the fields of the stanza, except for its backups. */
  JsonNode stanza() {
    return stanza;
  }

  /** Returns why the repository cannot be read; empty if it can. */
  Optional<String> failure() {
    return stanza.at("/repo/0/status/code").asInt(UNREADABLE) == UNREADABLE
        ? Optional.of(
            UNDECRYPTED
                .matcher(stanza.at("/repo/0/status/message").asText(failure))
                .replaceAll("$1, as with a wrong or missing passphrase"))
        : Optional.empty();
  }
}
