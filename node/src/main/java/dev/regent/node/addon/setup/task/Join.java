package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.ClusterFolder;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.InPlaceAdoption;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.Memory;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.TemporaryFolder;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.api.AddOn;
import dev.regent.node.certificates.Credentials;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.PostgresSettings.Certificate;
import dev.regent.node.settings.SettingsReader;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Makes this machine the member that a bundle describes. All checks run first, and a later failure
 * undoes the changes.
 *
 * @param emptyUnlogged whether the operator accepts that UNLOGGED tables lose their rows
 * @param acceptChanges whether the operator accepts lockouts and changed settings
 */
public record Join(Host host, boolean emptyUnlogged, boolean acceptChanges) {
  /** This copy of the bundle's certificate identifies the bundle, even after a renewal. */
  private static final String JOINED = "joined";

  private static final String CERTIFICATE = MemberFiles.TLS + "/" + Credentials.CERTIFICATE;

  public void run(Path bundle) throws IOException {
    try (TemporaryFolder temporary = TemporaryFolder.create()) {
      Path content = temporary.path();
      ClusterFolder.unpack(host, bundle, content);
      if (Files.exists(content.resolve(ClusterFolder.POOLER))) {
        new JoinPooler(host).run(content.resolve(ClusterFolder.POOLER));
      } else if (hasJoined(content)) {
        host.say("This machine has already joined with this bundle. %s", Host.UNCHANGED);
        if (!host.isContainer() && !new Units(host).isActive(Units.MEMBER)) {
          host.say("Its node is stopped: to start it, run systemctl start regent");
        }
      } else if (isInterrupted(content) && PatroniServer.recorded(host).isPresent()) {
        host.say("Continuing the interrupted migration from Patroni.");
        PatroniServer server = PatroniServer.recorded(host).orElseThrow();
        installedJoin().checkAgain(server);
        takeOver(server);
      } else {
        if (isInterrupted(content) && isRunByPatroni(new MemberFiles(content))) {
          new Undo(host).retireConfiguration(); // That attempt has only written its own files.
        }
        requireNoMember();
        join(new MemberFiles(content));
      }
    }
  }

  private boolean hasJoined(Path content) throws IOException {
    // Versions before 0.4.0 kept no copy of the certificate.
    Path joined =
        host.configuration(Files.exists(host.configuration(JOINED)) ? JOINED : CERTIFICATE);
    return MemberFiles.areInstalled(host)
        && !new Undo(host).isJoinUnfinished()
        && (host.isContainer() || new Units(host).isEnabled(Units.MEMBER))
        && Files.exists(joined)
        && Files.mismatch(joined, content.resolve(CERTIFICATE)) < 0;
  }

  /** Whether a join with this bundle has begun and has not finished. */
  private boolean isInterrupted(Path content) throws IOException {
    return isUnfinished()
        && Files.mismatch(host.configuration(Undo.JOINING), content.resolve(CERTIFICATE)) < 0;
  }

  private boolean isRunByPatroni(MemberFiles files) throws IOException {
    return SupervisorChecks.ofMember(host, files.settings(), files).runningPatroni().isPresent();
  }

  private boolean isUnfinished() {
    return MemberFiles.areInstalled(host) && new Undo(host).isJoinUnfinished();
  }

  private void requireNoMember() throws IOException {
    if (isUnfinished()) {
      throw new SetupException(
          "an earlier setup was interrupted: run %s --undo first", host.setupCommand());
    }
    if (new Units(host).isEnabled(Units.MEMBER) || new Undo(host).hasTakenServer()) {
      throw new SetupException(
          "this machine has joined with another bundle, or its unit regent is disabled: check that"
              + " you used the right machine. To end its membership, run regent setup --undo");
    }
    if (MemberFiles.areInstalled(host)) {
      throw new SetupException(
          "%s already holds a member's configuration: use a separate folder for a second cluster",
          Host.CONFIGURATION);
    }
    if (Files.exists(host.path(Host.STATE).resolve("witness"))) {
      throw new SetupException(
          "%s has files of an earlier member or attempt: move the folder away first", Host.STATE);
    }
  }

  private void join(MemberFiles files) throws IOException {
    // An earlier release may have created the bundle, so its warnings are tolerated.
    NodeSettings settings =
        SettingsReader.read(AddOn.configured(host.addOns(), files::configuration).get());
    Optional<PatroniServer> ofPatroni = checkSupervisors(files, settings);
    Optional<LocalServer> existing = checkMachine(files, settings, ofPatroni);
    Member me = settings.me();
    if (host.isContainer()) {
      install(files);
      finish();
      host.say("Now start %s: docker compose up --detach", me.name());
      return;
    }
    BeforeJoin before = new BeforeJoin(host, settings, existing, files.repository().folder(me));
    if (ofPatroni.isPresent()) {
      // Patroni keeps running the server during the preparation.
      Rollback.onFailure(() -> prepare(files, settings, existing), before::restore);
      new FormerServers(host).take(ofPatroni.get(), ofPatroni.get().data());
      takeOver(ofPatroni.get());
    } else {
      Rollback.onFailure(() -> start(files, settings, existing), before::restore);
      host.say("%s is running.", me.name());
    }
  }

  /** Returns the server of a Patroni that may be taken over. Any other supervisor is rejected. */
  private Optional<PatroniServer> checkSupervisors(MemberFiles files, NodeSettings settings)
      throws IOException {
    SupervisorChecks supervisors = SupervisorChecks.ofMember(host, settings, files);
    Optional<Supervisor> patroni = supervisors.runningPatroni();
    if (patroni.isEmpty()) {
      supervisors.requireNone(acceptChanges);
      return Optional.empty();
    }
    supervisors.requireOnly(patroni.get(), acceptChanges);
    return Optional.of(new PatroniJoin(host, files, settings).check(patroni.get()));
  }

  /** Returns the server that uses the member's port. */
  private Optional<LocalServer> checkMachine(
      MemberFiles files, NodeSettings settings, Optional<PatroniServer> ofPatroni)
      throws IOException {
    Member me = settings.me();
    boolean isFounder = settings.founder().equals(me);
    MachineChecks checks = new MachineChecks(host, Ports.of(me));
    files.repository().checkProgram(host, me);
    checks.ofNode(me.host(), settings.members().stream().map(Member::host).toList());
    Optional<LocalServer> existing = ofPatroni.map(it -> it);
    if (me.role() == Member.Role.DATA) {
      checkSettings(settings);
      existing = existing.isPresent() ? existing : checks.ofDatabase(isFounder);
    }
    new PeerChecks(host, me, files).run(settings.members(), isFounder);
    return existing;
  }

  private void takeOver(PatroniServer server) throws IOException {
    PatroniJoin join = installedJoin();
    join.complete(server);
    finish();
    host.say("%s is running.", join.settings().me().name());
  }

  private PatroniJoin installedJoin() throws IOException {
    MemberFiles installed = MemberFiles.installed(host);
    return new PatroniJoin(host, installed, installed.settings());
  }

  private void checkSettings(NodeSettings settings) throws IOException {
    Path program = host.path(settings.postgres().binaries()).resolve("postgres");
    if (!Files.isExecutable(program)) {
      throw new SetupException(
          "%s is missing: install the same PostgreSQL version as on %s",
          program, settings.founder().name());
    }
    Optional<Certificate> certificate = settings.postgres().clients().certificate();
    for (Path file : certificate.map(it -> List.of(it.file(), it.key())).orElse(List.of())) {
      // A container sees only the configuration directory, whose files are kept.
      if (!host.isContainer() && !new PostgresUser(host).run("test", "-r", file).succeeded()) {
        throw new SetupException(
            "the user postgres cannot read %s, which the server certificate for clients needs:"
                + " copy it from %s with its owner and mode",
            file, settings.founder().name());
      }
    }
    Memory.of(host)
        .warning(settings.postgres().own().getOrDefault("shared_buffers", ""))
        .ifPresent(host.output());
  }

  /** Installs the member's files, and returns the checked adoption of an existing database. */
  private Optional<InPlaceAdoption> prepare(
      MemberFiles files, NodeSettings settings, Optional<LocalServer> existing) throws IOException {
    files.repository().prepare(host, settings.me());
    install(files);
    if (existing.isEmpty() || !existing.get().hasData()) {
      return Optional.empty();
    }
    InPlaceAdoption adoption =
        new InPlaceAdoption(host, existing.get(), emptyUnlogged, acceptChanges);
    adoption.prepare(settings.postgres());
    return Optional.of(adoption);
  }

  private void start(MemberFiles files, NodeSettings settings, Optional<LocalServer> existing)
      throws IOException {
    Optional<InPlaceAdoption> adoption = prepare(files, settings, existing);
    if (adoption.isPresent()) {
      LocalServer server = existing.orElseThrow();
      host.say("Stopping %s, which disconnects its clients.", server.title());
      new FormerServers(host).take(server, adoption.get().directory());
      adoption.get().mark();
    } else if (existing.isPresent()) {
      new FormerServers(host).take(existing.get(), host.path(settings.postgres().dataDirectory()));
    }
    Programs.Result started = new Units(host).run("enable", "--now", Units.MEMBER);
    if (!started.succeeded()) {
      throw new SetupException(
          "the unit regent did not start: see journalctl -u regent%s",
          started.errors().isBlank() ? "" : "\n" + started.errors().strip());
    }
    if (adoption.isPresent()) {
      adoption.get().await();
    }
    finish();
  }

  /** Replaces the files of an earlier membership with the bundle's, and keeps all other files. */
  private void install(MemberFiles files) throws IOException {
    Path folder = Files.createDirectories(host.path(Host.CONFIGURATION));
    for (String name : List.of(MemberFiles.TLS, MemberFiles.SECRETS, JOINED, Undo.FORMER)) {
      Durable.deleteTree(folder.resolve(name));
    }
    Durable.write(
        folder.resolve(Undo.JOINING), Files.readAllBytes(files.folder().resolve(CERTIFICATE)));
    host.copy(files.folder(), folder);
    host.shareWithPostgres(folder);
  }

  private void finish() throws IOException {
    MemberFiles installed = MemberFiles.installed(host);
    SupervisorChecks.ofMember(host, installed.settings(), installed).blockAll();
    Durable.rename(host.configuration(Undo.JOINING), host.configuration(JOINED));
  }
}
