package dev.regent.node.addon.setup.task;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.TemporaryFolder;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Adds a member to the running cluster and creates its bundle. The bundle has this member's current
 * configuration and passwords, because both may have changed since the cluster was created.
 */
public record AddMember(Host host) {
  public void run(ListedMember added) throws IOException {
    ClusterFolder folder = ClusterFolder.of(host);
    if (!folder.hasAuthority()) {
      throw new SetupException(
          "the cluster was not created on this machine: first copy %s from the machine where it"
              + " was created",
          folder.path());
    }
    if (!MemberFiles.areInstalled(host)) {
      throw new SetupException("this machine is not a member: run this command on a data member");
    }
    MemberFiles own = MemberFiles.installed(host);
    NodeSettings settings = own.settings();
    if (settings.tls().enabled() && !folder.isTrustedBy(host.path(settings.tls().folder()))) {
      throw new SetupException(
          "%s has the CA of another cluster, whose certificates the members would reject: replace"
              + " it with the directory from the machine where this cluster was created",
          folder.path());
    }
    Ports ports = Ports.of(settings.me());
    String configuration =
        ClusterConfiguration.withMember(
            Files.readString(own.configurationFile()), own.configuration(), added, ports);
    Map<String, String> secrets = secrets(folder, settings, added);
    boolean isRecorded = folder.members().contains(added) && isRecorded(added, ports);
    if (isRecorded && hasCurrentBundle(folder, added, configuration, secrets)) {
      host.say(
          "%s is already a member, and its bundle is %s. %s",
          added.name(), folder.bundle(added.name()), Host.UNCHANGED);
      return;
    }
    List<ListedMember> members = new ArrayList<>(folder.members());
    // The member may have been added before with another address.
    members.removeIf(each -> each.name().equals(added.name()));
    members.add(added);
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      // The bundle is created first, so that a failure leaves no member that cannot join.
      ClusterFolder draft = new ClusterFolder(host, temporary.path());
      draft.copyAuthorityFrom(folder);
      draft.store(members, configuration, secrets);
      draft.packMember(
          added,
          Optional.of(folder.bundle(added.name())).filter(it -> isRecorded && Files.exists(it)));
      draft.packPooler(current(members, added), ports);
      if (!isRecorded) {
        record(added, ports);
      }
      folder.takeFrom(draft);
    }
    host.say(
        "Now copy %s to %s, and run there: %s --join %2$s.bundle",
        folder.bundle(added.name()), added.name(), host.setupCommand());
    host.say(
        "On every other member, add this entry to regent.members in application.conf: %s",
        added.entry(ports));
  }

  /** Asks the node for the members, because the stored list misses removals and new addresses. */
  private List<ListedMember> current(List<ListedMember> stored, ListedMember added)
      throws IOException {
    List<ListedMember> members = new ArrayList<>();
    for (JsonNode row : host.reportedMembers()) {
      String name = row.path("member").asText();
      if (!row.path("leaving").asBoolean() && !name.equals(added.name())) {
        boolean isData = row.path("postgresPort").isNumber();
        members.add(
            new ListedMember(
                isData ? ListedMember.DATA : ListedMember.ARBITER,
                name,
                row.path("host").asText()));
      }
    }
    if (members.isEmpty()) {
      return stored;
    }
    members.add(added);
    return members;
  }

  private Map<String, String> secrets(
      ClusterFolder folder, NodeSettings settings, ListedMember added) throws IOException {
    Map<String, String> secrets = new TreeMap<>(MemberFiles.contents(folder.secrets()));
    if (settings.me().role() != Member.Role.DATA) {
      if (added.isData()) {
        host.say(
            "An arbiter has no passwords, so the bundle gets those in %s. If you have changed a"
                + " password since, run this command on a data member instead.",
            folder.secrets());
      }
      return secrets;
    }
    PostgresUser postgres = new PostgresUser(host);
    Path current = host.path(settings.postgres().secrets());
    for (String name : postgres.run("ls", current).orFail().text().lines().toList()) {
      Path file = current.resolve(name);
      if (Files.isRegularFile(file)) {
        byte[] bytes =
            postgres.run("cat", file).orFail().bytes().getBytes(StandardCharsets.ISO_8859_1);
        secrets.put(name, new String(bytes, StandardCharsets.UTF_8));
      }
    }
    return secrets;
  }

  /** Whether the cluster has this member. Adding it again would reset its priority. */
  private boolean isRecorded(ListedMember added, Ports ports) throws IOException {
    for (JsonNode row : host.reportedMembers()) {
      if (row.path("member").asText().equals(added.name())
          && row.path("address").asText().equals(MemberRow.address(added.host(), ports.protocol()))
          && row.path("postgresPort").isNumber() == added.isData()
          && !row.path("leaving").asBoolean()) {
        return true;
      }
    }
    return false;
  }

  private boolean hasCurrentBundle(
      ClusterFolder folder, ListedMember added, String configuration, Map<String, String> secrets)
      throws IOException {
    if (!Files.exists(folder.bundle(added.name()))) {
      return false;
    }
    try (TemporaryFolder content = TemporaryFolder.create()) {
      ClusterFolder.unpack(host, folder.bundle(added.name()), content.path());
      return Files.readString(new MemberFiles(content.path()).configurationFile())
              .equals(configuration)
          && (!added.isData()
              || MemberFiles.contents(content.path().resolve(MemberFiles.SECRETS)).equals(secrets));
    }
  }

  private void record(ListedMember added, Ports ports) throws IOException {
    Programs.Result add =
        host.programs()
            .run(
                "regent",
                "add",
                added.name(),
                "--host=" + added.host(),
                "--role=" + added.role(),
                "--port=" + ports.protocol(),
                "--ring-port=" + ports.gossip(),
                "--management-port=" + ports.http(),
                "--postgres-port=" + ports.postgres());
    if (!add.succeeded()) {
      throw new SetupException(add.reason());
    }
    host.say("%s is a member.", added.name());
  }
}
