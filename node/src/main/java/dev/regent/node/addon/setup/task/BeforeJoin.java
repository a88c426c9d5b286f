package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.debian.HandBack;
import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SavedFiles;
import dev.regent.node.addon.setup.host.Subdirectory;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.disk.DataLocation;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.settings.NodeSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The machine as it was before a join, to which a failed join returns. Only logs remain. */
final class BeforeJoin {
  private final Host host;
  private final NodeSettings settings;
  private final List<SavedFiles> files = new ArrayList<>();

  /** The directories of the backup repository that do not exist, innermost first. */
  private final List<Path> missing = new ArrayList<>();

  private final Optional<Path> adopted;
  private final boolean wasActive;

  /**
   * Saves everything that a join changes.
   *
   * @param repository the directory of the backup repository, if this member writes to it
   */
  BeforeJoin(
      Host host, NodeSettings settings, Optional<LocalServer> server, Optional<String> repository)
      throws IOException {
    this.host = host;
    this.settings = settings;
    Optional<String> unit = server.flatMap(LocalServer::unit);
    wasActive = unit.isPresent() && new Units(host).isActive(unit.get());
    adopted =
        server.isPresent() && server.get().hasData()
            ? server.map(LocalServer::data)
            : Optional.empty();
    for (Path folder = repository.map(host::path).orElse(host.root());
        !Files.exists(folder);
        folder = folder.resolveSibling("")) {
      missing.add(folder);
    }
    saveSystemFiles(unit.orElse(Units.SERVICE));
    saveServerFiles(server);
  }

  private void saveSystemFiles(String unit) throws IOException {
    Programs root = host.programs();
    String dropIns = "(%s|%s)\\.d".formatted(Pattern.quote(Units.SERVICE), Pattern.quote(unit));
    files.add(SavedFiles.copied(root, host.path("/etc/systemd/system"), dropIns));
    files.add(SavedFiles.copied(root, host.path("/etc/postgresql-common"), "createcluster\\.d"));
    files.add(SavedFiles.listed(root, host.path(Host.STATE), ".*"));
    files.add(SavedFiles.listed(root, host.path("/var/lib"), "regent"));
    // This comes last, because regent setup --undo needs it if the rollback is interrupted.
    files.add(SavedFiles.copied(root, host.path("/etc"), "regent"));
  }

  private void saveServerFiles(Optional<LocalServer> server) throws IOException {
    Programs postgres = new PostgresUser(host).programs();
    if (server.orElse(null) instanceof DebianCluster cluster) {
      String names = "postgresql\\.conf|start\\.conf|pgdata";
      files.addFirst(SavedFiles.copied(postgres, cluster.configuration(host), names));
    }
    if (adopted.isPresent()) {
      Path data = adopted.get();
      // An earlier membership may have left copies of WAL, which are large and of no use.
      String names =
          "regent\\.(?!fetch|segment|copy|damaged).*|(postgresql|pg_hba|pg_ident)\\.conf";
      files.addFirst(SavedFiles.copied(postgres, data, names));
      for (Path path : List.of(data, data.toRealPath(), new Subdirectory(host, data).path())) {
        String own = Pattern.quote(path.getFileName() + ".") + "(regent|passfile|socket)";
        files.addFirst(SavedFiles.listed(postgres, path.resolveSibling(""), own));
      }
    }
  }

  /** Stops the member and restores the machine, unless clients may have written to the member. */
  void restore() throws IOException {
    Units units = new Units(host);
    boolean hasStarted = units.isEnabled(Units.MEMBER);
    Ports ports = Ports.of(settings.me());
    Undo undo = new Undo(host);
    undo.stop(ports);
    units.run("reset-failed", Units.MEMBER);
    Optional<FormerServer> former = new FormerServers(host).find();
    if (hasStarted && hasDatabase()) {
      host.say("Clients may have written to the member's database, so its files are kept.");
      undo.release(former);
      return;
    }
    new SupervisorGuard(host).explain();

    if (former.isPresent()) {
      former.get().unprotect();
    }
    if (adopted.isPresent()) {
      new Subdirectory(host, adopted.get()).leave();
    }
    for (SavedFiles saved : files) {
      saved.restore();
    }
    for (Path folder : missing) {
      host.programs().run("rmdir", folder.toString()); // Another member may have written to it.
    }
    units.control("daemon-reload");
    if (former.isPresent()) {
      former.get().restart(wasActive);
    }
    host.say("The join has failed, and its changes have been undone.");
  }

  private boolean hasDatabase() {
    return adopted
        .map(data -> HandBack.isAdopted(DataLocation.of(data)))
        .orElseGet(() -> VersionFile.existsIn(host.path(settings.postgres().dataDirectory())));
  }
}
