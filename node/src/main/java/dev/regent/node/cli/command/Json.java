package dev.regent.node.cli.command;

import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;

/** Formats a record as a command's JSON output. The record's components are the keys. */
public final class Json {
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .build();

  private Json() {}

  /** Returns the document in one line. */
  public static String line(Object document) {
    return MAPPER.valueToTree(document).toString();
  }

  /** Returns the document in several indented lines. */
  public static String pretty(Object document) {
    return MAPPER.valueToTree(document).toPrettyString();
  }
}
