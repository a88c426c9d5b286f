package dev.regent.node.http;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.values.Epoch;
import dev.regent.protocol.values.Member;
import dev.regent.protocol.values.MemberId;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.StreamSupport;

/**
 * Converts an {@link OperatorCommand} to and from JSON, such as <code>
 * {"order": "switch-over", "to": "pg-2", "during": 3}</code>.
 */
public final class CommandDocument {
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
      case "switch-over" -> new OperatorCommand.SwitchOver(member(document, "to"), epoch(document));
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
      case "catch-up" -> new OperatorCommand.CatchUp(named(document));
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
    ObjectNode document = JsonNodeFactory.instance.objectNode();
    switch (command) {
      case OperatorCommand.SwitchOver(var to, var during) -> {
        document.put("order", "switch-over");
        to.ifPresent(member -> document.put("to", member.name()));
        during.ifPresent(epoch -> document.put("during", epoch.number()));
      }
      case OperatorCommand.Pause pause -> document.put("order", "pause");
      case OperatorCommand.Resume(boolean force) ->
          document.put("order", "resume").put("force", force);
      case OperatorCommand.Reload reload -> document.put("order", "reload");
      case OperatorCommand.Restart(MemberId member, boolean lowerLimits) ->
          document
              .put("order", "restart")
              .put("member", member.name())
              .put("lowerLimits", lowerLimits);
      case OperatorCommand.Add(Member member) ->
          document.put("order", "add").set("member", written(member));
      case OperatorCommand.Remove(MemberId member) ->
          document.put("order", "remove").put("member", member.name());
      case OperatorCommand.Move(MemberId member, String host) ->
          document.put("order", "move").put("member", member.name()).put("host", host);
      case OperatorCommand.Reinitialize(MemberId member, boolean force) ->
          document.put("order", "reinitialize").put("member", member.name()).put("force", force);
      case OperatorCommand.CatchUp(MemberId member) ->
          document.put("order", "catch-up").put("member", member.name());
      case OperatorCommand.CheckUpgrade(MemberId member, int version, boolean rehearse) ->
          document
              .put("order", "check-upgrade")
              .put("member", member.name())
              .put("version", version)
              .put("rehearse", rehearse);
      case OperatorCommand.Upgrade(int version, long limitMillis) ->
          document.put("order", "upgrade").put("version", version).put("limitMillis", limitMillis);
      case OperatorCommand.UndoUpgrade(boolean force) ->
          document.put("order", "undo-upgrade").put("force", force);
      case OperatorCommand.FinishUpgrade finish -> document.put("order", "finish-upgrade");
      case OperatorCommand.Restore(String systemId) ->
          document.put("order", "restore").put("systemId", systemId);
      case OperatorCommand.UndoRestore undo -> document.put("order", "undo-restore");
      case OperatorCommand.FinishRestore finish -> document.put("order", "finish-restore");
      case OperatorCommand.ForcePromotion(MemberId member, var off, long generation) -> {
        document.put("order", "force-promotion").put("member", member.name());
        off.stream().sorted().map(MemberId::name).forEach(document.putArray("off")::add);
        document.put("generation", generation);
      }
    }
    return document.toString();
  }

  /** Uses the same keys as the member list in the configuration. */
  private static ObjectNode written(Member member) {
    boolean data = member.role() == Member.Role.DATA;
    ObjectNode written =
        JsonNodeFactory.instance
            .objectNode()
            .put("name", member.name().name())
            .put("role", data ? "data" : "arbiter")
            .put("host", member.host())
            .put("port", member.port())
            .put("ring-port", member.ringPort())
            .put("postgres-port", member.postgresPort())
            .put("management-port", member.managementPort())
            .put("priority", member.priority());
    if (!member.site().isEmpty()) {
      written.put("site", member.site());
    }
    return data && !member.promotable() ? written.put("nosync", true) : written;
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
