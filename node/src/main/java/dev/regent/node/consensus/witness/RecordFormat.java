package dev.regent.node.consensus.witness;

import com.fasterxml.jackson.annotation.JsonAutoDetect;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectWriter;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.regent.core.voter.WitnessRecord;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.values.ClusterState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The file format of the witness record: a JSON object that starts with its format number, followed
 * by a checksum line. Every future format must keep the format number and the checksum line, so
 * that a record from another version is not mistaken for a damaged record. An optional {@code
 * version} field names the first version of Regent that can read the record.
 */
public final class RecordFormat {
  private static final String FORMAT = "format";
  private static final String VERSION = "version";

  /** The format of a record that has neither a PostgreSQL upgrade nor sites. */
  private static final int BASIC_FORMAT = 1;

  /** The format that adds the upgrade and the sites. Formats 2 to 6 belong to earlier releases. */
  private static final int EXTENDED_FORMAT = 7;

  /**
   * The format that adds a journal bookmark. It has its own number, because a version that ignored
   * the bookmark would read an outdated record.
   */
  private static final int BOOKMARK_FORMAT = 8;

  /**
   * The format that adds the {@code unverified} flag of promotions. A record in this format may
   * also have a bookmark. The format is written only if the record contains an unverified
   * promotion. Use the number 10 for the next new format.
   */
  private static final int UNVERIFIED_FORMAT = 9;

  private static final String UNVERIFIED = "unverified";

  private static final String RESIGNATION = "resignation";

  /** No safety rule depends on this field of a resignation, so it is not worth a new format. */
  private static final String NOT_STORED = "afterSlowShutdown";

  private static final String BOOKMARK = "bookmark";
  private static final String CLUSTER_STATE = "clusterState";
  private static final String UPGRADE = "upgrade";

  private static final ObjectMapper JSON =
      new ObjectMapper()
          .registerModule(new Jdk8Module())
          .setVisibility(PropertyAccessor.IS_GETTER, JsonAutoDetect.Visibility.NONE)
          .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .enable(DeserializationFeature.FAIL_ON_MISSING_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private RecordFormat() {}

  /** The contents of a record file. */
  public record Content(WitnessRecord record, Optional<Bookmark> bookmark) {}

  /** The bytes are not a record that this version can use. */
  public static final class UnusableException extends Exception {
    UnusableException(String message) {
      super(message);
    }
  }

  public static byte[] render(Content content) {
    ObjectNode json = fields(content.record());
    int format = Math.max(json.path(FORMAT).asInt(), BOOKMARK_FORMAT);
    content.bookmark().ifPresent(it -> json.put(FORMAT, format).putPOJO(BOOKMARK, it));
    return Checksum.add(bytes(JSON.writerWithDefaultPrettyPrinter(), json));
  }

  /** Renders the record as one line of JSON without a checksum, for the journal. */
  public static byte[] line(WitnessRecord record) {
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
      state.remove(UPGRADE); // Omit the field, so that earlier versions can read the record.
    }
    if (fields.path(RESIGNATION) instanceof ObjectNode resignation) {
      resignation.remove(NOT_STORED);
    }
    boolean isNew = MemberSites.omitEmpty(fields) || hasUpgrade;
    if (fields.findValue(UNVERIFIED) != null) {
      return JSON.createObjectNode()
          .put(FORMAT, UNVERIFIED_FORMAT)
          .put(VERSION, "0.4.0")
          .setAll(fields);
    }
    return JSON.createObjectNode()
        .put(FORMAT, isNew ? EXTENDED_FORMAT : BASIC_FORMAT)
        .setAll(fields);
  }

  /**
   * Reads a record, including those of earlier releases.
   *
   * @throws UnusableException if it is damaged or has a later format; the message says what to do
   */
  public static Content parse(byte[] content) throws UnusableException {
    return parseJson(
        Checksum.remove(content).orElseThrow(() -> damaged("its checksum is wrong or missing")));
  }

  public static Content parseJson(byte[] body) throws UnusableException {
    try {
      if (!(JSON.readTree(body) instanceof ObjectNode fields)) {
        throw damaged("it is not a JSON object");
      }
      int format = fields.path(FORMAT).asInt();
      if (FormerRecord.isOne(format)) {
        FormerRecord.translate(fields);
      } else if (!Set.of(BASIC_FORMAT, EXTENDED_FORMAT, BOOKMARK_FORMAT, UNVERIFIED_FORMAT)
          .contains(format)) {
        throw new UnusableException(
            "has format %d, which this version does not read: run %s here. Nothing was changed"
                .formatted(format, reader(fields)));
      }
      MemberSites.addMissing(fields);
      fields.remove(List.of(FORMAT, VERSION));
      for (JsonNode promotion : fields.findParents("switchLsn")) {
        ((ObjectNode) promotion).putIfAbsent(UNVERIFIED, BooleanNode.FALSE);
      }
      if (fields.path(CLUSTER_STATE) instanceof ObjectNode state && !state.has(UPGRADE)) {
        state.putNull(UPGRADE);
      }
      if (fields.path(RESIGNATION) instanceof ObjectNode resignation) {
        resignation.put(NOT_STORED, false);
      }
      Optional<Bookmark> bookmark =
          format == BOOKMARK_FORMAT || (format == UNVERIFIED_FORMAT && fields.has(BOOKMARK))
              ? Optional.of(bookmark(fields))
              : Optional.empty();
      return new Content(JSON.treeToValue(fields, WitnessRecord.class), bookmark);
    } catch (JsonProcessingException e) {
      throw damaged(e.getOriginalMessage());
    } catch (IOException e) {
      throw damaged(Failures.describe(e));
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
   * A damaged record may contain a promise, so it is rebuilt from the other members' records only
   * after an operator has removed it.
   */
  private static UnusableException damaged(String how) {
    return new UnusableException(
        ("is damaged (%s), and it may contain a promise, so this member neither"
                + " votes nor starts. Check the disk, then move the record away: this member"
                + " votes again once it has rebuilt the record from all other members")
            .formatted(how));
  }
}
