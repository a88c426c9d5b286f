package dev.regent.node.addon.setup.bundle;

import com.typesafe.config.Config;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.TemporaryFolder;
import dev.regent.node.certificates.Authority;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.config.HostAuthentication;
import dev.regent.node.runtime.AddressBook;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The directory that has the CA key, the member list and the bundles of a cluster. Its contents are
 * sufficient to create new members.
 */
public record ClusterFolder(Host host, Path path) {
  public static final String MEMBERS = "members";
  public static final String POOLER = "pooler";

  private static final String AUTHORITY_KEY = "authority.key";

  /** Returns the directory at its usual place. */
  public static ClusterFolder of(Host host) {
    return new ClusterFolder(host, host.path("/root/regent"));
  }

  /** Whether the cluster has been created. The member list is the last file to be stored. */
  public boolean isComplete() {
    return Files.exists(path.resolve(MEMBERS));
  }

  public boolean hasAuthority() {
    return Files.exists(path.resolve(AUTHORITY_KEY));
  }

  public Path secrets() {
    return path.resolve(MemberFiles.SECRETS);
  }

  public Path bundle(String name) {
    return path.resolve(name + ".bundle");
  }

  public List<ListedMember> members() throws IOException {
    return Files.readAllLines(path.resolve(MEMBERS)).stream()
        .filter(line -> !line.isBlank())
        .map(ListedMember::ofLine)
        .toList();
  }

  /** Parses the stored configuration as this member would. */
  public Config configuration(ListedMember member) throws IOException {
    try (TemporaryFolder content = TemporaryFolder.create()) {
      return writeMemberFiles(member, content.path()).configuration();
    }
  }

  /** Stores the files from which the bundles are created. */
  public void store(List<ListedMember> members, String configuration, Map<String, String> secrets)
      throws IOException {
    Files.createDirectories(secrets());
    for (Map.Entry<String, String> secret : secrets.entrySet()) {
      Durable.write(secrets().resolve(secret.getKey()), secret.getValue());
    }
    Durable.write(path.resolve(ClusterConfiguration.FILE), configuration);
    Durable.write(
        path.resolve(MEMBERS),
        members.stream().map(ListedMember::line).collect(Collectors.joining()));
  }

  /**
   * Packs a member's configuration and credentials. The first call also creates the CA.
   *
   * @param earlier a bundle of the same member, whose certificate is kept if it is from this CA. A
   *     machine that has joined with that bundle recognizes the new one by the certificate
   */
  public void packMember(ListedMember member, Optional<Path> earlier) throws IOException {
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      Path content = temporary.path();
      // An invalid configuration is reported here, and not when the node starts.
      writeMemberFiles(member, content).validate(host.addOns());
      Instant now = Instant.now();
      Authority.in(path, now)
          .issue(
              content.resolve(MemberFiles.TLS),
              new MemberId(member.name()),
              String.join(",", certifiedHosts(member.host())),
              now);
      if (earlier.isPresent()) {
        keepCredentials(earlier.get(), content.resolve(MemberFiles.TLS));
      }
      // The setup script of 0.3.0 reads this file.
      Files.copy(path.resolve(MEMBERS), content.resolve(MEMBERS));
      copyOrigin(path, content);
      if (member.isData()) {
        host.copy(secrets(), content.resolve(MemberFiles.SECRETS));
      }
      pack(content, member.name());
    } catch (GeneralSecurityException e) {
      throw new IOException(e);
    }
  }

  /** With the addresses of a name in its certificate, backups continue while DNS is down. */
  private Set<String> certifiedHosts(String configured) throws IOException {
    Set<String> hosts = new LinkedHashSet<>(List.of(configured, "localhost"));
    if (!AddressBook.isAddress(configured)) {
      List<String> resolved = host.network().resolve(configured);
      boolean isThisMachine = resolved.stream().anyMatch(Network::isLoopback);
      hosts.addAll(isThisMachine ? host.network().addresses() : resolved);
    }
    return hosts;
  }

  private void keepCredentials(Path bundle, Path target) throws IOException {
    try (TemporaryFolder content = TemporaryFolder.create()) {
      unpack(host, bundle, content.path());
      Path credentials = content.path().resolve(MemberFiles.TLS);
      if (isTrustedBy(credentials)) {
        host.copy(credentials, target);
      }
    }
  }

  /** Whether a member with this TLS directory accepts the certificates of this CA. */
  public boolean isTrustedBy(Path credentials) throws IOException {
    return Files.readString(credentials.resolve(Credentials.AUTHORITY))
        .contains(Files.readString(path.resolve(Credentials.AUTHORITY)).strip());
  }

  private MemberFiles writeMemberFiles(ListedMember member, Path content) throws IOException {
    MemberFiles files = new MemberFiles(content);
    Files.copy(path.resolve(ClusterConfiguration.FILE), files.configurationFile());
    Files.writeString(
        content.resolve(ClusterConfiguration.MACHINE),
        "regent.member = \"%s\"\n".formatted(member.name()));
    return files;
  }

  /** Packs the data members' addresses, the pooler's passwords and the CA certificate. */
  public void packPooler(List<ListedMember> members, Ports ports) throws IOException {
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      Path content = temporary.path().resolve(POOLER);
      Path passwords = Files.createDirectories(content.resolve("passwords"));
      Files.copy(secrets().resolve("app"), passwords.resolve("app"));
      Path own = secrets().resolve(HostAuthentication.POOLER);
      if (Files.exists(own)) { // A cluster from before 0.6.0 has none.
        Files.copy(own, passwords.resolve(HostAuthentication.POOLER));
      }
      Files.copy(
          path.resolve(Credentials.AUTHORITY),
          Files.createDirectories(content.resolve(MemberFiles.TLS)).resolve(Credentials.AUTHORITY));
      Files.writeString(
          content.resolve(MEMBERS),
          members.stream()
              .filter(ListedMember::isData)
              .map(it -> MemberRow.address(it.host(), ports.postgres()) + ":" + ports.http() + "\n")
              .collect(Collectors.joining()));
      pack(temporary.path(), POOLER);
    }
  }

  private void pack(Path content, String name) throws IOException {
    host.programs()
        .run("tar", "-C", content.toString(), "-czf", bundle(name).toString(), ".")
        .orFail();
  }

  /** Unpacks a bundle into an empty directory. */
  public static void unpack(Host host, Path bundle, Path folder) throws IOException {
    Programs.Result tar =
        host.programs()
            .run("tar", "-C", folder.toString(), "--no-same-owner", "-xzf", bundle.toString());
    if (!tar.succeeded()) {
      throw new SetupException("cannot read the bundle %s: %s", bundle, tar.errors().strip());
    }
    if (!Files.exists(folder.resolve(ClusterConfiguration.MACHINE))
        && !Files.exists(folder.resolve(POOLER))) {
      throw new SetupException("%s is not a bundle from regent setup", bundle);
    }
  }

  /** Makes this directory issue certificates with the CA of another one. */
  public void copyAuthorityFrom(ClusterFolder other) throws IOException {
    for (String name : List.of(Credentials.AUTHORITY, AUTHORITY_KEY)) {
      Files.copy(other.path.resolve(name), path.resolve(name));
    }
    copyOrigin(other.path, path);
  }

  /** Copies the files that describe the adopted database. */
  private static void copyOrigin(Path from, Path to) throws IOException {
    for (String name : List.of(MemberFiles.SYSTEM_ID, MemberFiles.PATRONI_SLOTS)) {
      if (Files.exists(from.resolve(name))) {
        Files.copy(from.resolve(name), to.resolve(name));
      }
    }
  }

  /** Stores the new and changed files of another directory here. */
  public void takeFrom(ClusterFolder draft) throws IOException {
    Files.createDirectories(secrets());
    List<Path> files;
    try (var all = Files.walk(draft.path)) {
      files = all.filter(Files::isRegularFile).map(draft.path::relativize).toList();
    }
    for (Path file : files) {
      boolean isPresent =
          Files.exists(path.resolve(file))
              && Files.mismatch(path.resolve(file), draft.path.resolve(file)) < 0;
      if (!isPresent && !file.equals(Path.of(MEMBERS))) {
        Durable.write(path.resolve(file), Files.readAllBytes(draft.path.resolve(file)));
      }
    }
    Durable.write(path.resolve(MEMBERS), Files.readAllBytes(draft.path.resolve(MEMBERS)));
  }
}
