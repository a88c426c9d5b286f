package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.addon.setup.unlisted.UnlistedServer;
import dev.regent.node.postgres.supervisors.Supervisor;
import dev.regent.node.postgres.supervisors.SupervisorKind;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.values.Member;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Finds the other supervisors on this machine that could act on a member's database. */
record SupervisorChecks(Host host, Supervisor.Database database) {
  /** Looks at the database on this port, from which a cluster is about to be created. */
  static SupervisorChecks ofPort(Host host, int port) throws IOException {
    return new SupervisorChecks(
        host, new Supervisor.Database(serverData(host, port), Set.of(), Optional.of(port)));
  }

  /** Looks at the database of the member that these settings and files describe. */
  static SupervisorChecks ofMember(Host host, NodeSettings settings, MemberFiles files)
      throws IOException {
    List<Path> directories = new ArrayList<>();
    Optional<Integer> port = Optional.empty();
    if (settings.me().role() == Member.Role.DATA) {
      port = Optional.of(settings.postgres().port());
      directories.addAll(serverData(host, port.get()));
      directories.add(host.path(settings.postgres().dataDirectory()));
    }
    return new SupervisorChecks(
        host, new Supervisor.Database(directories, files.adoptedSystemIds(), port));
  }

  private static List<Path> serverData(Host host, int port) throws IOException {
    return Stream.concat(
            DebianCluster.onPort(host, port).map(DebianCluster::data).stream(),
            UnlistedServer.onPort(host, port).map(UnlistedServer::data).stream())
        .distinct()
        .toList();
  }

  /**
   * Throws if a supervisor may act on the database without an operator's command.
   *
   * @param acceptUnknown whether to tolerate a supervisor whose database cannot be identified
   */
  void requireNone(boolean acceptUnknown) throws IOException {
    for (Supervisor other : new SupervisorGuard(host).find()) {
      require(other, acceptUnknown);
    }
  }

  /** Like {@link #requireNone}, but tolerates the Patroni from which setup takes over. */
  void requireOnly(Supervisor patroni, boolean acceptUnknown) throws IOException {
    for (Supervisor other : new SupervisorGuard(host).find()) {
      // Debian's template unit has an instance for every file in /etc/patroni, also for this one.
      boolean isUnusedAlias =
          !other.isActive()
              && other.configuration().isPresent()
              && other.configuration().equals(patroni.configuration());
      if (!other.equals(patroni) && !isUnusedAlias) {
        require(other, acceptUnknown);
      }
    }
  }

  /** Returns the Patroni that runs the server on a data member's port. */
  Optional<Supervisor> runningPatroni() {
    return new SupervisorGuard(host)
        .runningPatronis().stream()
            .filter(other -> database.port().filter(other.ports()::contains).isPresent())
            .findFirst();
  }

  private void require(Supervisor other, boolean acceptUnknown) throws IOException {
    switch (other.subject(database)) {
      case THIS_DATABASE -> requireDormant(other);
      case UNKNOWN -> {
        if (other.isActive() && !acceptUnknown) {
          throw new SetupException(
              "%s, and its data directory cannot be read. If it manages an unrelated database, add"
                  + " --accept-changes. Otherwise %s",
              other.describe(), other.kind().remedy());
        }
      }
      case OTHER_DATABASE -> {}
    }
  }

  private void requireDormant(Supervisor other) throws IOException {
    if (other.isActive()) {
      throw new SetupException("%s", other.conflict());
    }
    for (Path data : database.directories()) {
      if (other.kind() == SupervisorKind.PATRONI && other.uses(data) && hasStoppedUnpaused(data)) {
        throw new SetupException(
            "%s, and was stopped outside maintenance mode, so another server may have newer data:"
                + " start Patroni again, and follow docs/install/patroni.md. If Patroni no longer"
                + " runs on any machine and this is the current database, rename its configuration",
            other.describe());
      }
    }
  }

  private boolean hasStoppedUnpaused(Path data) throws IOException {
    return new PostgresUser(host)
        .read(data.resolve("patroni.dynamic.json"))
        .filter(text -> !text.matches("(?s).*\"pause\": ?true.*"))
        .isPresent();
  }

  /** Returns the system identifier of the database on the port, if there is one. */
  List<String> systemIds() {
    Stream<Path> supervised =
        new SupervisorGuard(host)
            .find().stream()
                .filter(other -> other.subject(database) == Supervisor.Subject.THIS_DATABASE)
                .flatMap(other -> other.directories().stream());
    return Stream.concat(database.directories().stream(), supervised)
        .flatMap(data -> Supervisor.systemId(data).stream())
        .distinct()
        .toList();
  }

  /** Keeps every supervisor of the database from starting. */
  void blockAll() throws IOException {
    SupervisorGuard guard = new SupervisorGuard(host);
    for (Supervisor other : guard.find()) {
      if (other.subject(database) == Supervisor.Subject.THIS_DATABASE) {
        guard.block(other);
        host.say(
            "%s for this database, and can no longer start.%s",
            other.describe(),
            other
                .process()
                .map(" End it with kill -KILL %d, which leaves PostgreSQL running."::formatted)
                .orElse(""));
      }
    }
  }
}
