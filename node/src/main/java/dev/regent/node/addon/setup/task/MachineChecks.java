package dev.regent.node.addon.setup.task;

import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.DebianCluster;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SetupException;
import dev.regent.node.addon.setup.host.Units;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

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
   * @return the server that uses PostgreSQL's port
   */
  Optional<LocalServer> ofDatabase(boolean mayAdopt) throws IOException {
    ofFence();
    ServerSearch search = new ServerSearch(host, ports.postgres());
    Optional<LocalServer> existing = search.find();
    if (existing.isEmpty()) {
      requireFree("localhost", ports.postgres());
    } else if (existing.get().hasData()) {
      ofExistingData(existing.get(), mayAdopt);
    }
    search.warnOfOtherDatabases(existing);
    return existing;
  }

  void ofFence() throws IOException {
    if (!host.has("nft")) {
      throw new SetupException("nft is not installed: run %s", host.installCommand("nftables"));
    }
    if (!host.programs().run("nft", "--check", "add", "table", "inet", "regent").succeeded()) {
      throw new SetupException(
          "this machine's kernel does not support nftables, which Regent needs for fencing");
    }
  }

  private void ofExistingData(LocalServer cluster, boolean mayAdopt) throws IOException {
    if (!mayAdopt) {
      throw new SetupException(
          "PostgreSQL's cluster %s contains data, which only the first data member can adopt: list"
              + " this machine first, or move that cluster to another port or machine",
          cluster.title());
    }
    ofLogin(cluster);
  }

  /** Checks that setup can query a server that is to be adopted. */
  void ofLogin(LocalServer cluster) throws IOException {
    if (!new PostgresUser(host).psql(cluster, "select").succeeded()) {
      throw new SetupException(
          "%s is not running or rejects the user postgres: start it, and allow local logins of"
              + " postgres in pg_hba.conf",
          cluster.title());
    }
    warnOfServiceSettings(cluster);
  }

  /** An archive_command or an extension may depend on a variable or a limit in these files. */
  private void warnOfServiceSettings(LocalServer server) throws IOException {
    List<String> files = new ArrayList<>();
    if (server.unit().isPresent()) {
      Stream.of(new Units(host).property(server.unit().get(), "DropInPaths").split(" ", -1))
          .filter(file -> file.startsWith("/etc/"))
          .forEach(files::add);
    }
    if (server instanceof DebianCluster cluster) {
      Path environment = cluster.configuration(host).resolve("environment");
      if (new PostgresUser(host).run("grep", "-q", "^[^#]*=", environment).succeeded()) {
        files.add(environment.toString());
      }
    }
    if (!files.isEmpty()) {
      host.say(
          "The unit regent does not read %s. If PostgreSQL needs variables or limits from there,"
              + " add them with systemctl edit regent on every data member.",
          String.join(" or ", files));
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
