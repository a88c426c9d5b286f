package dev.regent.node.addon.setup.task;

import com.typesafe.config.Config;
import dev.regent.node.addon.setup.bundle.BackupRepository;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.ListedMember;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.Lockouts;
import dev.regent.node.addon.setup.debian.Parameters;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.Memory;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.TemporaryFolder;
import dev.regent.node.addon.setup.host.WalDisk;
import dev.regent.node.addon.setup.unlisted.UnlistedServer;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.PostgresSettings.Certificate;
import dev.regent.node.settings.ServerCertificate;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.KnownVersions;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Creates the CA, the passwords and the bundles of a new cluster. A failure leaves nothing behind.
 *
 * @param repository the value of {@code --backup}, or an empty text
 * @param lease the value of {@code --lease}, or an empty text
 */
public record CreateCluster(
    Host host,
    String cluster,
    Ports ports,
    String repository,
    String lease,
    boolean manualFailover) {
  CreateCluster with(String name, Ports chosen) {
    return new CreateCluster(host, name, chosen, repository, lease, manualFailover);
  }

  /**
   * Creates the cluster, unless it exists already.
   *
   * @param requested the members; if there are none, the operator is asked for them
   */
  public void run(List<ListedMember> requested, boolean acceptChanges) throws IOException {
    ClusterFolder folder = ClusterFolder.of(host);
    if (folder.isComplete() && isSameRequest(folder, requested)) {
      host.say("This cluster has already been created in %s. %s", folder.path(), Host.UNCHANGED);
      return;
    }
    if (!folder.hasAuthority() && isMemberOf(requested)) {
      host.say("This machine is already a member of this cluster. %s", Host.UNCHANGED);
      return;
    }
    if (folder.isComplete() || folder.hasAuthority()) {
      throw new SetupException(
          "a cluster with other members or options has already been created on this machine: its"
              + " bundles are in %s. To add a member, use --add",
          folder.path());
    }
    List<ListedMember> members = requested.isEmpty() ? new Prompts(host).members() : requested;
    ListedMember founder =
        members.stream()
            .filter(ListedMember::isData)
            .findFirst()
            .orElseThrow(
                () ->
                    new SetupException(
                        "the cluster has no data member: add one with --data NAME=HOST"));
    // The operator may have stored passwords in advance.
    Map<String, String> secrets = new TreeMap<>(MemberFiles.contents(folder.secrets()));
    secrets.putAll(new BackupRepository(repository).keys(host.environment()));
    SupervisorChecks supervisors = SupervisorChecks.ofPort(host, ports.postgres());
    supervisors.requireNone(acceptChanges);
    String configuration = configuration(members, founder, secrets, acceptChanges);
    pack(
        members,
        configuration,
        secrets,
        Map.of(MemberFiles.SYSTEM_ID, supervisors.systemIds()),
        true);
    adviseOnLease();
    printNextSteps(folder, members, founder, acceptChanges);
  }

  void adviseOnLease() throws IOException {
    new LeaseOption(lease).advice(host).ifPresent(line -> host.say("%s", line));
  }

  /**
   * Creates the bundles, which validates the configuration.
   *
   * @param origin the lines of the files that describe the adopted database, by file name
   * @param keep whether to store them
   */
  void pack(
      List<ListedMember> members,
      String configuration,
      Map<String, String> secrets,
      Map<String, List<String>> origin,
      boolean keep)
      throws IOException {
    if (members.stream().anyMatch(each -> each.name().equals(ClusterFolder.POOLER))) {
      throw new SetupException("the name pooler is reserved for pooler.bundle: choose another one");
    }
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      ClusterFolder draft = new ClusterFolder(host, temporary.path());
      draft.store(members, configuration, secrets);
      for (Map.Entry<String, List<String>> file : origin.entrySet()) {
        Files.write(draft.path().resolve(file.getKey()), file.getValue());
      }
      host.programs().run("regent-secrets", draft.secrets().toString()).orFail();
      for (ListedMember member : members) {
        draft.packMember(member, Optional.empty());
      }
      draft.packPooler(draft.members(), ports);
      if (keep) {
        ClusterFolder.of(host).takeFrom(draft);
      }
    }
  }

  /** Members that have been added since the cluster was created do not count as a difference. */
  private boolean isSameRequest(ClusterFolder folder, List<ListedMember> requested)
      throws IOException {
    return !requested.isEmpty()
        && folder.members().containsAll(requested)
        && hasSameOptions(folder.configuration(requested.getFirst()));
  }

  /** The operator may have deleted the cluster's directory after making a copy of it. */
  private boolean isMemberOf(List<ListedMember> requested) {
    MemberFiles own = MemberFiles.installed(host);
    if (requested.isEmpty() || !MemberFiles.areInstalled(host)) {
      return false;
    }
    List<String> known =
        own.settings().members().stream().map(each -> each.name() + "=" + each.host()).toList();
    return requested.stream().allMatch(each -> known.contains(each.name() + "=" + each.host()))
        && hasSameOptions(own.configuration());
  }

  private boolean hasSameOptions(Config stored) {
    NodeSettings settings = SettingsReader.readLeniently(() -> stored).settings();
    return settings.cluster().equals(cluster)
        && Ports.of(settings.me()).equals(ports)
        && (lease.isEmpty() || stored.getString("regent.timing.lease").equals(lease))
        && stored.getString("regent.backup.repository").equals(repository);
  }

  /** Checks this machine, and returns the text of {@code application.conf}. */
  private String configuration(
      List<ListedMember> members,
      ListedMember founder,
      Map<String, String> secrets,
      boolean acceptChanges)
      throws IOException {
    MachineChecks checks = new MachineChecks(host, ports);
    checks.ofNode(founder.host(), members.stream().map(ListedMember::host).toList());
    Optional<LocalServer> existing = checks.ofDatabase(true);
    String binaries = binaries(existing);
    if (existing.isEmpty() || !existing.get().hasData()) {
      return render(
          members,
          binaries,
          Optional.empty(),
          Memory.of(host).settings() + WalDisk.of(host).settings());
    }
    Lockouts lockouts = new Lockouts(host, existing.get());
    Optional<Certificate> certificate = chooseCertificate(lockouts);
    List<String> changes = new ArrayList<>(lockouts.find(secrets, certificate));
    new Subdirectory(host, existing.get().data()).announce(existing.get()).ifPresent(changes::add);
    lockouts.confirm(changes, acceptChanges);
    Parameters parameters =
        new Parameters(host, existing.get(), repository.isEmpty(), Optional.empty());
    parameters.announce(host);
    // An existing database keeps its own memory settings.
    return ClusterConfiguration.withSettings(
        render(members, binaries, certificate, ""), parameters.settings());
  }

  String render(
      List<ListedMember> members,
      String binaries,
      Optional<Certificate> certificate,
      String sized) {
    ClusterConfiguration file =
        new ClusterConfiguration(cluster, members, ports, new BackupRepository(repository));
    return ClusterConfiguration.withSettings(
        new LeaseOption(lease).addTo(file.render(binaries, certificate, sized)),
        manualFailover ? List.of("regent.failover = manual") : List.of());
  }

  /** Returns the existing server's certificate if the cluster can keep presenting it. */
  Optional<Certificate> chooseCertificate(Lockouts lockouts) throws IOException {
    Optional<Certificate> certificate = lockouts.ownCertificate().filter(this::checkOrWarn);
    certificate.ifPresent(
        files ->
            host.say(
                "Clients will keep seeing your server certificate. Copy %s and %s to the same paths"
                    + " on every data member before it joins.",
                files.file(), files.key()));
    return certificate;
  }

  private boolean checkOrWarn(Certificate certificate) {
    try {
      var unused = ServerCertificate.read(certificate);
      return true;
    } catch (IOException e) {
      host.say("The cluster cannot keep your server certificate: %s", Failures.describe(e));
      return false;
    }
  }

  /** Returns the programs of the existing database, or else those of the newest version. */
  private String binaries(Optional<LocalServer> existing) {
    if (existing.orElse(null) instanceof UnlistedServer server) {
      return server.programs().toString();
    }
    String preferred = existing.map(LocalServer::version).orElse("");
    return host.postgresVersions().stream()
        .min(Comparator.comparing(version -> !version.toString().equals(preferred)))
        .flatMap(host::postgresPrograms)
        .orElseThrow(
            () ->
                new SetupException(
                    "PostgreSQL %s is not installed in /usr/lib/postgresql/VERSION or"
                        + " /usr/pgsql-VERSION: install its server package",
                    KnownVersions.RANGE));
  }

  private void printNextSteps(
      ClusterFolder folder,
      List<ListedMember> members,
      ListedMember founder,
      boolean acceptChanges) {
    String command = host.setupCommand();
    host.say("Copy each bundle to its machine, and run there: %s --join BUNDLE", command);
    members.forEach(member -> host.say("%s", folder.bundle(member.name())));
    host.say(
        "%s is optional: join it on application machines to give their clients one address for the"
            + " primary.",
        folder.bundle(ClusterFolder.POOLER));
    host.say(
        "Finally, run on this machine: %s --join %s%s",
        command, folder.bundle(founder.name()), acceptChanges ? " --accept-changes" : "");
    host.say(
        "Keep a copy of %s in a safe place outside the cluster: you need it to add members, and"
            + " anyone who has it can add one.",
        folder.path());
  }
}
