package dev.regent.node.http;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Converts an {@link OperatorCommand} to and from JSON, such as <code>
 * {"order": "switch-over", "to": "pg-2", "during": 3}</code>.
 */
public final class CommandDocument {
  /**
   * Serializes a command. Each record component becomes a JSON key. A member name is written as a
   * string and an epoch as a number, not as nested objects.
   */
  private static final ObjectMapper WRITER =
      JsonMapper.builder()
          .addModule(new Jdk8Module())
          .addModule(
              new SimpleModule()
                  .addSerializer(MemberId.class, writtenAs(MemberId::name))
                  .addSerializer(Epoch.class, writtenAs(Epoch::number))
                  .addSerializer(Member.class, writtenAs(ListEntry::new)))
          .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
          .defaultPropertyInclusion(JsonInclude.Value.construct(Include.NON_ABSENT, Include.ALWAYS))
          .build();

  private CommandDocument() {}

  /**
   * Parses a request body.
   *
   * @throws IllegalArgumentException if it is invalid; the message is meant for the sender
   */
  static OperatorCommand read(String text) {
    JsonNode document;
    try {
      document = new ObjectMapper().readTree(text);
    } catch (JsonProcessingException e) {
      throw new IllegalArgumentException("not JSON: " + e.getOriginalMessage(), e);
    }
    String order = document.path("order").asText("");
    return switch (order) {
      case "switch-over" ->
          new OperatorCommand.SwitchOver(
              member(document, "to"),
              epoch(document),
              Math.max(0, document.path("waitSeconds").asInt()));
      case "failover" -> new OperatorCommand.Failover(epoch(document));
      case "pause" -> new OperatorCommand.Pause();
      case "resume" -> new OperatorCommand.Resume(document.path("force").asBoolean());
      case "reload" -> new OperatorCommand.Reload();
      case "restart" ->
          new OperatorCommand.Restart(named(document), document.path("lowerLimits").asBoolean());
      case "add" -> new OperatorCommand.Add(member(document.path("member")));
      case "remove" -> new OperatorCommand.Remove(named(document));
      case "move" -> new OperatorCommand.Move(named(document), host(document));
      case "reinitialize" ->
          new OperatorCommand.Reinitialize(named(document), document.path("force").asBoolean());
      case "cancel-clone" -> new OperatorCommand.CancelClone(named(document));
      case "catch-up" ->
          new OperatorCommand.CatchUp(named(document), document.path("cancel").asBoolean());
      case "check-upgrade" ->
          new OperatorCommand.CheckUpgrade(
              named(document),
              document.path("version").asInt(),
              document.path("rehearse").asBoolean());
      case "upgrade" ->
          new OperatorCommand.Upgrade(
              document.path("version").asInt(), document.path("limitMillis").asLong());
      case "undo-upgrade" -> new OperatorCommand.UndoUpgrade(document.path("force").asBoolean());
      case "finish-upgrade" -> new OperatorCommand.FinishUpgrade();
      case "restore" -> new OperatorCommand.Restore(systemId(document));
      case "undo-restore" -> new OperatorCommand.UndoRestore();
      case "finish-restore" -> new OperatorCommand.FinishRestore();
      case "force-promotion" ->
          new OperatorCommand.ForcePromotion(
              named(document),
              StreamSupport.stream(document.path("off").spliterator(), false)
                  .map(name -> new MemberId(name.asText()))
                  .collect(Collectors.toSet()),
              document.path("generation").asLong());
      default -> throw new IllegalArgumentException("unknown order \"" + order + "\"");
    };
  }

  /** Returns the JSON that {@link #read} parses. */
  public static String write(OperatorCommand command) {
    return WRITER.valueToTree(command).toString();
  }

  private static <T> JsonSerializer<T> writtenAs(Function<T, Object> value) {
    return new JsonSerializer<>() {
      @Override
      public void serialize(T item, JsonGenerator out, SerializerProvider provider)
          throws IOException {
        provider.defaultSerializeValue(value.apply(item), out);
      }
    };
  }

  /**
   * The JSON form of a member. It has the same keys as an entry of the member list in the
   * configuration file.
   */
  @JsonNaming(PropertyNamingStrategies.KebabCaseStrategy.class)
  record ListEntry(
      String name,
      String role,
      String host,
      int port,
      int ringPort,
      int postgresPort,
      int managementPort,
      int priority,
      @JsonInclude(Include.NON_EMPTY) String site,
      @JsonInclude(Include.NON_DEFAULT) boolean nosync) {
    ListEntry(Member member) {
      this(
          member.name().name(),
          member.role() == Member.Role.DATA ? "data" : "arbiter",
          member.host(),
          member.port(),
          member.ringPort(),
          member.postgresPort(),
          member.managementPort(),
          member.priority(),
          member.site(),
          member.role() == Member.Role.DATA && !member.promotable());
    }
  }

  private static Member member(JsonNode member) {
    try {
      return SettingsReader.configured(member.toString());
    } catch (SettingsException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  private static MemberId named(JsonNode document) {
    return member(document, "member")
        .orElseThrow(() -> new IllegalArgumentException("\"member\" is missing"));
  }

  private static String host(JsonNode document) {
    String host = document.path("host").asText("");
    if (!host.matches("[A-Za-z0-9._:\\[\\]-]{1,253}")) {
      throw new IllegalArgumentException(
          "\"host\" is missing, or is not a valid host name or address");
    }
    return host;
  }

  private static String systemId(JsonNode document) {
    String id = document.path("systemId").asText("");
    if (!id.matches("\\d{1,20}")) {
      throw new IllegalArgumentException("\"systemId\" is missing, or is not a system identifier");
    }
    return id;
  }

  private static Optional<Epoch> epoch(JsonNode document) {
    long number = document.path("during").asLong();
    return number > 0 ? Optional.of(new Epoch(number)) : Optional.empty();
  }

  private static Optional<MemberId> member(JsonNode document, String key) {
    String name = document.path(key).asText("");
    return name.isEmpty() ? Optional.empty() : Optional.of(new MemberId(name));
  }
}
