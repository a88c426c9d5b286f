package dev.regent.protocol.text;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.TextNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import org.jspecify.annotations.Nullable;

/** Reads and writes JSON documents whose strings are sanitized by {@link PlainText}. */
public final class PlainJson extends JsonNodeFactory {
  public static final PlainJson NODES = new PlainJson();

  private PlainJson() {}

  /** Creates a mapper that sanitizes strings and ignores unknown keys. */
  public static ObjectMapper mapper() {
    return JsonMapper.builder()
        .nodeFactory(NODES)
        .addModule(new Jdk8Module())
        .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
        // Methods such as isEmpty() must not become JSON keys.
        .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
        .build();
  }

  /**
   * Parses a document of the given type. Returns {@code null} if the text is empty.
   *
   * @throws JsonProcessingException if the text is not a document of that type
   */
  public static <T> @Nullable T read(ObjectMapper mapper, String text, Class<T> type)
      throws JsonProcessingException {
    // Parsing into a tree first sanitizes the strings.
    return mapper.treeToValue(mapper.readTree(text), type);
  }

  @Override
  public TextNode textNode(@Nullable String text) {
    return super.textNode(text == null ? null : PlainText.of(text));
  }
}
