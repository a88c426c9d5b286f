package dev.regent.node.cli.view;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.runtime.Failures;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.text.PlainJson;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.HttpRetryException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/**
 * Collects the files of {@code regent doctor --report}. It reads no file of this machine: each
 * member removes the secrets from its own answers, because only that member knows them.
 */
final class ReportArchive {
  private static final Duration DEADLINE = Duration.ofSeconds(10);
  private static final String ALL_SETTINGS = "{\"action\": \"show\", \"all\": true}";

  private final MemberHttp members;
  private final Map<String, String> files = new LinkedHashMap<>();
  private final List<String> missing = new ArrayList<>();

  /** Creates an empty archive. Logs and settings need an operator's credentials. */
  ReportArchive(MemberHttp members) {
    this.members = members;
  }

  void add(String name, String content) {
    files.put(name, content);
  }

  /** Adds what the members at these addresses answer. Blocks. */
  void collect(Map<String, String> addresses) {
    addresses.forEach(
        (member, address) -> {
          // The name may come from another member's status, and becomes a path when unpacked.
          String folder = member.replaceAll("[^a-z0-9-]", "_");
          if (get(folder, address, "status")) {
            var unused = get(folder, address, "history") && get(folder, address, "doctor");
            post(folder, address, "logs", "{}").ifPresent(logs -> addLogs(folder, logs));
            if (!files.containsKey("settings.json")) { // One member answers for all.
              post(folder, address, "config", ALL_SETTINGS)
                  .ifPresent(it -> add("settings.json", it.path("result").toPrettyString()));
            }
          }
        });
  }

  /** Returns one sentence for each request that a member has not answered. */
  List<String> missing() {
    return List.copyOf(missing);
  }

  /** Returns a ZIP archive with all files in this directory. */
  byte[] zip(String directory) throws IOException {
    if (!missing.isEmpty()) {
      add("missing.txt", String.join("\n", missing));
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (Map.Entry<String, String> file : files.entrySet()) {
        zip.putNextEntry(new ZipEntry(directory + "/" + file.getKey()));
        zip.write((file.getValue() + "\n").getBytes(UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  private boolean get(String member, String address, String page) {
    return switch (members.client(page, DEADLINE, JsonNode.class).ask(address).join()) {
      case Answer.Received<JsonNode>(String text, JsonNode document) -> {
        add("%s/%s.json".formatted(member, page), document.toPrettyString());
        yield true;
      }
      case Answer.Missing<JsonNode>(String reason, boolean isSlow) -> {
        missing.add("%s sent no %s: %s".formatted(member, page, reason));
        yield false;
      }
    };
  }

  private Optional<JsonNode> post(String member, String address, String page, String request) {
    String reason;
    try {
      String text = MemberClient.post(members.open(address, page), request, DEADLINE);
      JsonNode answer = PlainJson.mapper().readTree(text.startsWith("{") ? text : "{}");
      if (answer.path("accepted").asBoolean()) {
        return Optional.of(answer);
      }
      reason = answer.path("reason").asText("its version of Regent does not offer that");
    } catch (HttpRetryException e) {
      reason = "it needs an operator's credentials: run this command as root or the node's user";
    } catch (IOException e) {
      reason = Failures.describe(e);
    }
    missing.add("%s sent no %s: %s".formatted(member, page, reason));
    return Optional.empty();
  }

  private void addLogs(String member, JsonNode logs) {
    add(member + "/versions.json", logs.path("versions").toPrettyString());
    addLog(member + "/regent.log", logs.path("node"));
    addLog(member + "/postgresql.log", logs.path("postgres"));
  }

  private void addLog(String name, JsonNode lines) {
    List<String> text = lines.valueStream().map(JsonNode::asText).toList();
    if (!text.isEmpty()) {
      add(name, String.join("\n", text));
    }
  }
}
