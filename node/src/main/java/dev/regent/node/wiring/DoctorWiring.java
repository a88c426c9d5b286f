package dev.regent.node.wiring;

import dev.regent.core.report.Observation;
import dev.regent.node.api.Check;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.fencing.HostFirewall;
import dev.regent.node.fencing.ProcessFence;
import dev.regent.node.http.DoctorRoutes;
import dev.regent.node.instance.api.Diagnostics;
import dev.regent.node.network.gossip.CurrentMembers;
import dev.regent.node.observation.doctor.Examination;
import dev.regent.node.observation.doctor.Report;
import dev.regent.node.observation.doctor.SharedSettings;
import dev.regent.node.observation.doctor.check.Archiving;
import dev.regent.node.observation.doctor.check.CloneDiskSpace;
import dev.regent.node.observation.doctor.check.CollationVersions;
import dev.regent.node.observation.doctor.check.ConfigurationFile;
import dev.regent.node.observation.doctor.check.Confirmations;
import dev.regent.node.observation.doctor.check.ConnectionLimit;
import dev.regent.node.observation.doctor.check.DataDirectoryPlacement;
import dev.regent.node.observation.doctor.check.DebianClusters;
import dev.regent.node.observation.doctor.check.DefaultMemory;
import dev.regent.node.observation.doctor.check.DiskSpeed;
import dev.regent.node.observation.doctor.check.ExpiringCertificate;
import dev.regent.node.observation.doctor.check.ExpiringPasswords;
import dev.regent.node.observation.doctor.check.ExtensionFiles;
import dev.regent.node.observation.doctor.check.FenceRules;
import dev.regent.node.observation.doctor.check.HostFeatures;
import dev.regent.node.observation.doctor.check.HostNames;
import dev.regent.node.observation.doctor.check.Indexes;
import dev.regent.node.observation.doctor.check.InstalledSoftware;
import dev.regent.node.observation.doctor.check.InstalledVersion;
import dev.regent.node.observation.doctor.check.LargePackets;
import dev.regent.node.observation.doctor.check.MissingWal;
import dev.regent.node.observation.doctor.check.NextStart;
import dev.regent.node.observation.doctor.check.OperatorCertificate;
import dev.regent.node.observation.doctor.check.PasswordFiles;
import dev.regent.node.observation.doctor.check.PendingRestart;
import dev.regent.node.observation.doctor.check.PortReachability;
import dev.regent.node.observation.doctor.check.PreloadedLibraries;
import dev.regent.node.observation.doctor.check.PrimaryPortExposure;
import dev.regent.node.observation.doctor.check.RemoteSettings;
import dev.regent.node.observation.doctor.check.ReplicationLimits;
import dev.regent.node.observation.doctor.check.SavedRuleset;
import dev.regent.node.observation.doctor.check.SecondSupervisor;
import dev.regent.node.observation.doctor.check.SourceAddress;
import dev.regent.node.observation.doctor.check.Stalls;
import dev.regent.node.observation.doctor.check.StandbyDelay;
import dev.regent.node.observation.doctor.check.UnreadableFiles;
import dev.regent.node.observation.doctor.check.UnsafeCommits;
import dev.regent.node.observation.doctor.check.VacuumHorizon;
import dev.regent.node.observation.doctor.check.WalDiskSpace;
import dev.regent.node.observation.doctor.check.WithLogin;
import dev.regent.node.observation.doctor.slots.CoveredAbsence;
import dev.regent.node.observation.doctor.slots.IdleSlots;
import dev.regent.node.observation.doctor.slots.MissingSlots;
import dev.regent.node.observation.doctor.slots.SlotConsumers;
import dev.regent.node.observation.doctor.slots.UnreadSlots;
import dev.regent.node.observation.environment.Environment;
import dev.regent.node.postgres.catalog.Extensions;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorSearch;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.runtime.OwnAddress;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.protocol.values.ClusterState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.server.Route;

/** The checks that this member runs for {@code regent doctor}. */
record DoctorWiring(
    NodeContext node,
    Optional<LocalDatabase> data,
    Supplier<Observation> member,
    MemberAddOns addOns,
    Check appliedSettings) {

  Route routes() {
    Optional<InstalledSoftware> installed =
        data.map(
            side -> new InstalledSoftware(side.postgres().diagnostics()::ask, this::extensions));
    return new DoctorRoutes(() -> blank(installed), new Examination(checks(installed))).routes();
  }

  private Map<String, List<String>> extensions() throws IOException {
    // A member that waits for its clone has no catalog to read.
    return VersionFile.existsIn(directory()) ? Extensions.in(directory()) : Map.of();
  }

  private Report blank(Optional<InstalledSoftware> installed) {
    return new Report(
        node.settings().me().name().name(),
        0,
        // Until its first start, a member cannot know which installed version its clone will need.
        data.map(side -> side.postgres().server().running().version()).orElse(""),
        SharedSettings.of(node.inForce().now(), data.isPresent()),
        installed.map(InstalledSoftware::versions).orElse(Map.of()),
        node.credentials().map(it -> it.current().authorityFingerprints()).orElse(List.of()),
        List.of(),
        List.of());
  }

  private Optional<PostgresSettings.Certificate> operatorCertificate() {
    WrittenSettings now = node.inForce().now();
    return Optional.of(now.value("postgres.ssl-cert-file"))
        .filter(file -> !file.isEmpty())
        .map(
            file ->
                new PostgresSettings.Certificate(
                    Path.of(file), Path.of(now.value("postgres.ssl-key-file"))));
  }

  /** Returns the primary's server, if the primary is known and is another member. */
  private Optional<Upstream> otherPrimary() {
    return member
        .get()
        .status()
        .clusterState()
        .map(ClusterState::primary)
        .filter(primary -> !primary.equals(node.currentMembers().me()))
        .flatMap(node.currentMembers()::member)
        .map(primary -> new Upstream(primary.name(), primary.host(), primary.postgresPort()));
  }

  private Supervisor.Database database() {
    Optional<String> id = member.get().status().clusterState().flatMap(ClusterState::systemId);
    return new Supervisor.Database(
        data.map(side -> directory()).stream().toList(),
        id.stream().collect(Collectors.toSet()),
        data.map(side -> node.settings().postgres().port()));
  }

  private int confirmations() {
    return Integer.parseInt(node.inForce().now().value("replication.confirmations"));
  }

  private Map<String, String> remoteSettings() {
    return node.inForce().now().values().entrySet().stream()
        .filter(
            each ->
                each.getKey().startsWith(WrittenSettings.DELAY)
                    || each.getKey().startsWith(WrittenSettings.UPSTREAM))
        .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  private List<Check> checks(Optional<InstalledSoftware> installed) {
    NodeSettings settings = node.settings();
    CurrentMembers members = node.currentMembers();
    List<Check> checks = new ArrayList<>();
    checks.add(
        new ConfigurationFile(
            node.services().configuration(),
            () -> data.flatMap(it -> it.postgres().diagnostics().settingsProblem())));
    checks.add(appliedSettings);
    checks.add(new HostNames(members, node::currentHooks));
    checks.add(
        new PortReachability(
            member, members, port -> data.map(it -> it.fence().portTo(port)).orElse(port)));
    checks.add(new SecondSupervisor(SupervisorSearch::ofThisMachine, this::database));
    checks.add(new LargePackets(members::others));
    checks.add(HostFeatures.ofThisMachine(data.map(side -> side.fence()::isRemovable)));
    checks.add(new DiskSpeed(new LocalDisk(), folders()));
    checks.add(
        new Stalls(
            Environment.ofProcess()::stalls,
            () -> node.settingsWithCurrentTiming().timing().lease(),
            () -> node.settingsWithCurrentTiming().timing().heartbeatInterval(),
            data.filter(side -> side.fence() instanceof ProcessFence).isPresent()));
    if (settings.tls().enabled()) {
      checks.add(new ExpiringCertificate(settings.tls()));
    }
    data.ifPresent(
        side -> {
          Diagnostics postgres = side.postgres().diagnostics();
          checks.add(new NextStart(side.postgres().settings()::startObstacle));
          checks.add(new UnreadableFiles(directory(), Files::isReadable));
          checks.add(new DataDirectoryPlacement(new Placement(directory())));
          checks.add(
              new DebianClusters(Path.of("/etc/postgresql"), settings.postgres().dataDirectory()));
          checks.add(
              new SourceAddress(
                  side::untranslatedAddress, members::otherData, OwnAddress::towards));
          checks.add(new FenceRules(side.fence()::lastBroken));
          checks.add(SavedRuleset.ofThisMachine());
          checks.add(
              new PrimaryPortExposure(
                  settings.fence().primaryPort(),
                  () -> HostFirewall.tableAcceptingRedirects(settings.fence().nft()),
                  () -> node.inForce().now().value("postgres.clients")));
          checks.add(new Confirmations(this::confirmations, members));
          checks.add(new OperatorCertificate(this::operatorCertificate, Instant::now));
          checks.add(new PasswordFiles(() -> postgres.passwordProblems(otherPrimary())));
          checks.add(new RemoteSettings(this::remoteSettings, members));
          Stream.of(
                  // The status would otherwise contradict the doctor until its next periodic check.
                  new UnsafeCommits(side.status()::refreshCaveats),
                  new MissingWal(postgres::missingWal),
                  new PendingRestart(postgres::ask),
                  new ExpiringPasswords(postgres::ask),
                  new IdleSlots(postgres::walUsage),
                  new CoveredAbsence(
                      postgres::ask, side.postgres().replication()::walBytesPerSecond),
                  new SlotConsumers(postgres::walUsage),
                  new Archiving(
                      side.status()::refreshWalUsage,
                      settings.postgres().backupOverdue(),
                      settings.postgres().dataDirectory()),
                  new WalDiskSpace(postgres::ask, directory().resolve("pg_wal")),
                  new CloneDiskSpace(postgres::ask, directory()),
                  new ConnectionLimit(postgres::ask),
                  new ReplicationLimits(postgres::ask),
                  new CollationVersions(postgres::ask),
                  new Indexes(postgres),
                  new InstalledVersion(postgres),
                  new UnreadSlots(postgres::ask),
                  new MissingSlots(postgres::ask),
                  new VacuumHorizon(postgres::ask),
                  new DefaultMemory(postgres::ask, DefaultMemory::ofThisMachine),
                  new StandbyDelay(postgres::ask, side.postgres().replication()::synchronousCommit),
                  new PreloadedLibraries(postgres::ask),
                  new ExtensionFiles(postgres::ask, this::extensions),
                  installed.orElseThrow())
              .map(check -> new WithLogin(postgres::loginProblem, check))
              .forEach(checks::add);
        });
    checks.addAll(addOns.collect(MemberExtension::checks));
    return checks;
  }

  /** Returns the witness directory and, on a data member, the parent of the data directory. */
  private List<Path> folders() {
    Path record = node.settings().witnessDirectory();
    return data.isPresent() ? List.of(record, DataLocation.parent(directory())) : List.of(record);
  }

  private Path directory() {
    return node.settings().postgres().dataDirectory().toAbsolutePath();
  }
}
