package dev.regent.node.witness;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.regent.protocol.values.ClusterState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * The record as bytes: JSON that begins with its format, and a last line with a checksum of
 * everything before. Every later format keeps both, so that a record of another version is not
 * taken for a damaged one. It may have a field {@code version}: the first version of Regent that
 * can read it.
 */
final class RecordFormat {
  private static final String FORMAT = "format";
  private static final String VERSION = "version";

  /** The format of a record with neither an upgrade of PostgreSQL nor members in several sites. */
  private static final int PLAIN = 1;

  /** The format that adds the upgrade and the sites. 2 to 6 are formats of earlier releases. */
  private static final int NUMBER = 7;

  /** The format that adds a bookmark, which no version may overlook. The next one will be 9. */
  private static final int CONTINUED = 8;

  private static final String BOOKMARK = "bookmark";
  private static final String CLUSTER_STATE = "clusterState";
  private static final String UPGRADE = "upgrade";

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .registerModule(new Jdk8Module())
          .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private RecordFormat() {}

  /** What a record's file holds. */
  record Content(WitnessRecord record, Optional<Bookmark> bookmark) {}

  /** Why bytes are not a record. */
  static final class UnusableException extends Exception {
    private static final long serialVersionUID = 1L;

    UnusableException(String message) {
      super(message);
    }
  }

  static byte[] render(Content content) {
    ObjectNode json = fields(content.record());
    content.bookmark().ifPresent(it -> json.put(FORMAT, CONTINUED).putPOJO(BOOKMARK, it));
    return Checksum.add(bytes(JSON.writerWithDefaultPrettyPrinter(), json));
  }

  /** The JSON alone, in one line. */
  static byte[] line(WitnessRecord record) {
    return bytes(JSON.writer(), fields(record));
  }

  private static byte[] bytes(ObjectWriter writer, ObjectNode json) {
    try {
      return writer.writeValueAsBytes(json);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static ObjectNode fields(WitnessRecord record) {
    ObjectNode fields = JSON.valueToTree(record);
    boolean hasUpgrade = record.clusterState().flatMap(ClusterState::upgrade).isPresent();
    if (!hasUpgrade && fields.path(CLUSTER_STATE) instanceof ObjectNode state) {
      state.remove(UPGRADE); // So that earlier versions can read the record.
    }
    boolean isNew = MemberSites.omitEmpty(fields) || hasUpgrade;
    return JSON.createObjectNode().put(FORMAT, isNew ? NUMBER : PLAIN).setAll(fields);
  }

  /**
   * Reads a record, including those of earlier releases.
   *
   * @throws UnusableException if it is damaged or has a later format; the message says what to do
   */
  static Content parse(byte[] content) throws UnusableException {
    return parseJson(
        Checksum.remove(content).orElseThrow(() -> damaged("its checksum is wrong or missing")));
  }

  static Content parseJson(byte[] body) throws UnusableException {
    try {
      if (!(JSON.readTree(body) instanceof ObjectNode fields)) {
        throw damaged("it is not a JSON object");
      }
      int format = fields.path(FORMAT).asInt();
      if (FormerRecord.isOne(format)) {
        FormerRecord.translate(fields);
      } else if (format != PLAIN && format != NUMBER && format != CONTINUED) {
        throw new UnusableException(
            "has format %d, which this version does not read: run %s here. Nothing was changed"
                .formatted(format, reader(fields)));
      }
      MemberSites.addMissing(fields);
      fields.remove(FORMAT);
      if (fields.path(CLUSTER_STATE) instanceof ObjectNode state && !state.has(UPGRADE)) {
        state.putNull(UPGRADE);
      }
      Optional<Bookmark> bookmark =
          format == CONTINUED ? Optional.of(bookmark(fields)) : Optional.empty();
      return new Content(JSON.treeToValue(fields, WitnessRecord.class), bookmark);
    } catch (JsonProcessingException e) {
      throw damaged(e.getOriginalMessage());
    } catch (IOException e) {
      throw damaged(e.toString());
    }
  }

  private static Bookmark bookmark(ObjectNode fields) throws IOException, UnusableException {
    if (!(fields.remove(BOOKMARK) instanceof ObjectNode bookmark)) {
      throw damaged("it has no bookmark");
    }
    return JSON.treeToValue(bookmark, Bookmark.class);
  }

  private static String reader(ObjectNode fields) {
    return fields.has(VERSION)
        ? "Regent %s or later".formatted(fields.get(VERSION).asText())
        : "the version of Regent that wrote it";
  }

  /**
   * A damaged record may contain a promise. It can be rebuilt from the other members' records only
   * after an operator has given it up.
   */
  private static UnusableException damaged(String how) {
    return new UnusableException(
        ("is damaged (%s), and it may contain a promise, so this member neither votes nor"
                + " starts. Check the disk, then move the record away: this member votes again once"
                + " every other member has sent what its own record contains")
            .formatted(how));
  }
}
