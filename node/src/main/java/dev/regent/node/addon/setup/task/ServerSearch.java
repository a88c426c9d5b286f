package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.addon.setup.unlisted.UnlistedServer;
import dev.regent.node.disk.VersionFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Finds the PostgreSQL server that the member replaces or adopts. The search changes nothing. */
record ServerSearch(Host host, int port) {
  /** Returns the server on the port. Throws if setup could not stop it permanently. */
  Optional<LocalServer> find() throws IOException {
    Optional<DebianCluster> listed = DebianCluster.onPort(host, port);
    Optional<UnlistedServer> running =
        host.isContainer() ? Optional.empty() : UnlistedServer.onPort(host, port);
    if (running.isEmpty()) {
      if (listed.isEmpty()) {
        requireNoStoppedUnit();
      }
      return listed.map(cluster -> cluster);
    }
    if (listed.isPresent() && listed.get().uses(running.get().data())) {
      requireInUnit(listed.get());
      return Optional.of(listed.get());
    }
    if (listed.isPresent() && startsAtBoot(listed.get())) {
      throw new SetupException(
          "the server in %s runs on port %d, which Debian's cluster %s would take at the next"
              + " boot: drop that cluster, or set its start.conf to disabled",
          running.get().data(), port, listed.get().title());
    }
    running.get().requireNoOtherSupervisor();
    return Optional.of(running.get());
  }

  private void requireInUnit(DebianCluster cluster) throws IOException {
    String unit = cluster.unit().orElseThrow();
    if (!new Units(host).isActive(unit)) {
      throw new SetupException(
          "%s runs outside its unit, so setup cannot stop it. Unless another program supervises"
              + " that server, stop it and run systemctl start %s",
          cluster.title(), unit);
    }
  }

  private boolean startsAtBoot(DebianCluster cluster) throws IOException {
    Path file = cluster.configuration(host).resolve("start.conf");
    return new Units(host).isEnabled("postgresql")
        && !new PostgresUser(host).run("grep", "-qE", "^ *(manual|disabled)", file).succeeded();
  }

  /** An enabled unit of the PGDG or Red Hat packages would take the port at the next boot. */
  private void requireNoStoppedUnit() throws IOException {
    List<String> units =
        Stream.concat(
                host.postgresVersions().stream().map(version -> "postgresql-" + version),
                host.has("pg_lsclusters") ? Stream.empty() : Stream.of("postgresql"))
            .toList();
    for (String unit : port == Ports.DEFAULT.postgres() ? units : List.<String>of()) {
      if (new Units(host).isEnabled(unit) && !new Units(host).isActive(unit)) {
        throw new SetupException(
            "the unit %1$s is enabled but stopped: to adopt its database, run systemctl start"
                + " %1$s. Otherwise run systemctl disable %1$s",
            unit);
      }
    }
  }

  /** Names the databases on this machine that the operator may expect Regent to adopt. */
  void warnOfOtherDatabases(Optional<LocalServer> found) throws IOException {
    // Debian's psql connects to the only cluster that Debian knows, whatever its port.
    for (DebianCluster other : DebianCluster.all(host)) {
      if (other.port() != port) {
        host.say(
            "Regent does not replicate PostgreSQL's cluster %s on port %d, and psql may connect to it"
                + " by default. To reach Regent's database, use psql -p %d.",
            other.title(), other.port(), port);
      }
    }
    for (int version : found.isEmpty() ? host.postgresVersions() : List.<Integer>of()) {
      Path data = host.path("/var/lib/pgsql/%d/data".formatted(version));
      if (VersionFile.existsIn(data)) {
        host.say("Regent does not adopt %s, because no server runs there on port %d.", data, port);
      }
    }
  }
}
