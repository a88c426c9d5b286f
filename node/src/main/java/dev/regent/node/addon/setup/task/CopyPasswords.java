package dev.regent.node.addon.setup.task;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Ownership;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies the primary's password files and copies them to the other data members.
 *
 * <p>The files travel over root's SSH connections and not over the members' protocol. The
 * certificate of an arbiter or an operator is therefore not enough to read or set a password, and
 * the files stay read-only for the node.
 */
public record CopyPasswords(Host host) {
  /** The option of {@code regent setup} that runs {@link #receive}. */
  public static final String RECEIVE = "--receive-passwords";

  private static final List<String> FILES = List.of("superuser", "replicator", "rewind", "app");

  record Request(String cluster, String member, Map<String, byte[]> files) {}

  /** Runs on the primary. A repeated call completes a change that has missed a member. */
  public void send() throws IOException {
    NodeSettings settings = dataMember();
    Map<String, byte[]> files = new LinkedHashMap<>();
    for (String name : FILES) {
      Path file = host.path(settings.postgres().secrets()).resolve(name);
      String bytes = new PostgresUser(host).run("cat", file).orFail().bytes();
      files.put(name, bytes.getBytes(StandardCharsets.ISO_8859_1));
    }
    List<JsonNode> others = otherDataMembers(settings);
    // The database comes first, so that an outdated or invalid file is never copied. The command
    // prints its result once the database has the passwords. It then waits for a standby, which may
    // need the new files to connect.
    Programs.Result applied = host.programs().run("regent", "passwords");
    if (!applied.succeeded() && applied.text().isEmpty()) {
      throw new SetupException(
          "no file was copied, because regent passwords failed: %s", applied.reason());
    }
    host.say("%s", applied.text());
    List<String> missed = new ArrayList<>();
    for (JsonNode row : others) {
      String member = row.path("member").asText();
      Programs.Result copy =
          ssh(row.path("host").asText(), new Request(settings.cluster(), member, files));
      host.say("%s: %s", member, copy.succeeded() ? copy.text() : copy.reason());
      if (!copy.succeeded()) {
        missed.add(member);
      }
    }
    if (!missed.isEmpty()) {
      throw new SetupException(
          "the database uses this machine's passwords, but they were not copied to %s. A member"
              + " with an outdated replicator password cannot replicate. Repeat this command when"
              + " root can reach that machine with ssh, or copy the files in %s yourself",
          String.join(", ", missed), settings.postgres().secrets());
    }
    if (!applied.succeeded()) {
      throw new SetupException("the files were copied, but %s", applied.reason());
    }
  }

  /** Asks the node, because the recorded member list overrides the one in the file. */
  private List<JsonNode> otherDataMembers(NodeSettings settings) throws IOException {
    JsonNode rows = host.reportedMembers();
    if (rows.isEmpty()) {
      throw new SetupException(
          "this member's node does not answer: run this command on the primary");
    }
    return rows.valueStream()
        .filter(row -> row.path("postgresPort").isNumber() && !row.path("leaving").asBoolean())
        .filter(row -> !row.path("member").asText().equals(settings.me().name().name()))
        .toList();
  }

  /** The request goes to standard input, which keeps the passwords out of the process list. */
  private Programs.Result ssh(String address, Request request) throws IOException {
    String machine = address.replaceAll("^\\[|]$", "");
    return host.programs()
        .run(
            List.of("ssh", "-o", "ConnectTimeout=10", "--", machine, "regent", "setup", RECEIVE),
            new String(new ObjectMapper().writeValueAsBytes(request), StandardCharsets.ISO_8859_1));
  }

  /** Runs on each other data member, and replaces the files that differ from the primary's. */
  public void receive(InputStream input) throws IOException {
    JsonNode request = parse(input);
    NodeSettings settings = dataMember();
    if (!request.path("cluster").asText().equals(settings.cluster())
        || !request.path("member").asText().equals(settings.me().name().name())) {
      throw new SetupException(
          "the machine at this address is the member %s of the cluster %s",
          settings.me().name(), settings.cluster());
    }
    Path folder = host.path(settings.postgres().secrets());
    Map<Path, byte[]> differing = new LinkedHashMap<>();
    for (String name : FILES) {
      Path file = folder.resolve(name);
      byte[] content = request.path("files").path(name).binaryValue();
      if (content == null || content.length == 0) {
        throw new SetupException("the request has no password for the file %s", name);
      }
      if (!Files.exists(file) || !Arrays.equals(Files.readAllBytes(file), content)) {
        requireManagedBySetup(folder, file);
        differing.put(file, content);
      }
    }
    for (Map.Entry<Path, byte[]> file : differing.entrySet()) {
      replace(file.getKey(), file.getValue());
    }
    host.say(differing.isEmpty() ? "the files already match" : "the files are updated");
  }

  private static JsonNode parse(InputStream input) throws IOException {
    try {
      return new ObjectMapper().readTree(input);
    } catch (JsonProcessingException e) {
      // The parser's message may quote a password.
      throw new SetupException("the request is incomplete");
    }
  }

  /** Other files belong to another tool, or to a user who could plant a symbolic link. */
  private void requireManagedBySetup(Path folder, Path file) throws IOException {
    if (!folder.equals(host.configuration(MemberFiles.SECRETS))
        || !Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS)
        || Ownership.of(folder) != Ownership.ofProcess()
        || Files.isSymbolicLink(file)) {
      throw new SetupException(
          "regent setup has not created %s, and does not replace it: update that file yourself",
          file);
    }
  }

  /** The node must be able to read the file at every moment. */
  private void replace(Path file, byte[] content) throws IOException {
    Path draft = file.resolveSibling("." + file.getFileName() + ".new");
    Durable.write(draft, content);
    host.shareWithPostgres(draft);
    Durable.rename(draft, file);
  }

  private NodeSettings dataMember() {
    if (host.isContainer()) {
      throw new SetupException(
          "a container cannot copy passwords: put the files on every data member, and run regent"
              + " passwords on the primary");
    }
    MemberFiles own = MemberFiles.installed(host);
    if (!MemberFiles.areInstalled(host) || own.settings().me().role() != Member.Role.DATA) {
      throw new SetupException("this machine is not a data member, so it has no passwords");
    }
    return own.settings();
  }
}
