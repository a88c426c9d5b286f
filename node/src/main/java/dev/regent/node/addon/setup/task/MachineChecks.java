package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Checks that a member can run on this machine. The checks change nothing. */
record MachineChecks(Host host, Ports ports) {
  /**
   * Checks the member's address and the ports of its node.
   *
   * @param all the hosts of all members
   */
  void ofNode(String configured, List<String> all) throws IOException {
    String address = new AddressCheck(host).run(configured, all, ports.http());
    for (int port : ports.ofNode()) {
      requireFree(address, port);
    }
  }

  /**
   * Checks what a data member needs.
   *
   * @param mayAdopt whether this is the first data member
   * @return the Debian cluster that uses PostgreSQL's port
   */
  Optional<DebianCluster> ofDatabase(boolean mayAdopt) throws IOException {
    if (!host.has("nft")) {
      throw new SetupException("nft is not installed: run %s", host.installCommand("nftables"));
    }
    if (!host.programs().run("nft", "--check", "add", "table", "inet", "regent").succeeded()) {
      throw new SetupException(
          "this machine's kernel does not support nftables, which Regent needs for fencing");
    }
    Optional<DebianCluster> existing = DebianCluster.onPort(host, ports.postgres());
    if (existing.isEmpty()) {
      ofPgdgUnits();
      requireFree("localhost", ports.postgres());
    } else if (existing.get().hasData()) {
      ofExistingData(existing.get(), mayAdopt);
    }
    warnOfOtherClusters();
    return existing;
  }

  /** Debian's psql connects to the only cluster that Debian knows, whatever its port. */
  private void warnOfOtherClusters() throws IOException {
    for (DebianCluster other : DebianCluster.all(host)) {
      if (other.port() != ports.postgres()) {
        host.say(
            "Regent does not replicate PostgreSQL's cluster %s on port %d, and psql may connect to it"
                + " by default. To reach Regent's database, use psql -p %d.",
            other.title(), other.port(), ports.postgres());
      }
    }
  }

  /** An enabled unit of the PGDG RPM packages would take the port at the next boot. */
  private void ofPgdgUnits() throws IOException {
    for (int version : host.postgresVersions()) {
      String unit = "postgresql-" + version;
      if (ports.postgres() == Ports.DEFAULT.postgres() && new Units(host).isEnabled(unit)) {
        throw new SetupException(
            "the unit %1$s is enabled, and setup cannot adopt its database: run systemctl disable"
                + " --now %1$s, or create the cluster with other --ports",
            unit);
      }
    }
  }

  private void ofExistingData(DebianCluster cluster, boolean mayAdopt) throws IOException {
    if (!mayAdopt) {
      throw new SetupException(
          "PostgreSQL's cluster %s contains data, which only the first data member can adopt: list"
              + " this machine first, or move that cluster to another port or machine",
          cluster.title());
    }
    Programs.Result archive = new PostgresUser(host).psql(cluster.port(), "show archive_command");
    if (!archive.succeeded()) {
      throw new SetupException(
          "%s is not running or rejects the user postgres: start it, and allow local logins of"
              + " postgres in pg_hba.conf",
          cluster.title());
    }
    if (!archive.text().isEmpty() && !archive.text().equals("(disabled)")) {
      host.say(
          "If archive_command writes to a local directory, first allow that with `systemctl edit"
              + " regent`: [Service] ReadWritePaths=DIRECTORY");
    }
  }

  private void requireFree(String address, int port) {
    if (host.network().answers(address, port)) {
      throw new SetupException(
          "port %d is in use: stop the program that uses it, or create the cluster with other"
              + " --ports",
          port);
    }
  }
}
