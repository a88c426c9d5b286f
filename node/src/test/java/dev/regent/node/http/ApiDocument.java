package dev.regent.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** The OpenAPI document, with a validator for the parts of JSON Schema that it uses. */
public final class ApiDocument {
  private static final String REFERENCE = "#/components/schemas/";

  private final JsonNode document;

  private ApiDocument(JsonNode document) {
    this.document = document;
  }

  public static ApiDocument read() throws IOException {
    return new ApiDocument(
        new ObjectMapper().readTree(Files.readString(Path.of("src/main/resources/openapi.json"))));
  }

  Set<String> paths() {
    return document.path("paths").properties().stream()
        .map(Map.Entry::getKey)
        .collect(Collectors.toSet());
  }

  JsonNode schema(String name) {
    JsonNode schema = document.path("components").path("schemas").path(name);
    assertThat(schema.isObject()).as("there is a schema %s", name).isTrue();
    return schema;
  }

  /** Asserts that the JSON matches the named schema. */
  public void describes(JsonNode json, String schema) {
    List<String> wrong = new ArrayList<>();
    check(json, schema(schema), schema, wrong);
    assertThat(wrong).isEmpty();
  }

  private void check(JsonNode json, JsonNode schema, String at, List<String> wrong) {
    if (schema.has("$ref")) {
      check(json, schema(schema.path("$ref").asText().substring(REFERENCE.length())), at, wrong);
      return;
    }
    String type = type(json);
    JsonNode types = schema.path("type");
    if (!types.asText().equals(type) && !texts(types).contains(type)) {
      wrong.add("%s is %s and should be %s".formatted(at, type, types));
      return;
    }
    if (schema.has("enum") && !texts(schema.path("enum")).contains(json.asText())) {
      wrong.add("%s is %s, which is not in %s".formatted(at, json, schema.path("enum")));
    }
    json.properties()
        .forEach(
            each -> {
              JsonNode known = schema.path("properties").path(each.getKey());
              if (known.isObject()) {
                check(each.getValue(), known, at + "." + each.getKey(), wrong);
              } else if (!schema.path("additionalProperties").asBoolean()) {
                wrong.add("%s.%s is not described".formatted(at, each.getKey()));
              }
            });
    texts(schema.path("required")).stream()
        .filter(key -> json.isObject() && !json.has(key))
        .forEach(key -> wrong.add("%s.%s is missing".formatted(at, key)));
    for (int i = 0; json.isArray() && i < json.size(); i++) {
      check(json.get(i), schema.path("items"), "%s[%d]".formatted(at, i), wrong);
    }
  }

  private static String type(JsonNode json) {
    return json.isIntegralNumber() ? "integer" : json.getNodeType().name().toLowerCase(Locale.ROOT);
  }

  static List<String> texts(JsonNode array) {
    List<String> texts = new ArrayList<>();
    array.forEach(each -> texts.add(each.asText()));
    return texts;
  }
}
