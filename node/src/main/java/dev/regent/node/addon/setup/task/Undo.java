package dev.regent.node.addon.setup.task;

import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.setup.bundle.ClusterConfiguration;
import dev.regent.node.addon.setup.bundle.MemberFiles;
import dev.regent.node.addon.setup.bundle.Ports;
import dev.regent.node.addon.setup.debian.FormerRoles;
import dev.regent.node.addon.setup.debian.MemberSlots;
import dev.regent.node.addon.setup.debian.ServerFiles;
import dev.regent.node.addon.setup.debian.TakenCluster;
import dev.regent.node.addon.setup.host.FormerServer;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.PostgresUser;
import dev.regent.node.addon.setup.host.SupervisorGuard;
import dev.regent.node.addon.setup.host.Units;
import dev.regent.node.addon.setup.patroni.PatroniServer;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.StartGate;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Ends this machine's membership, and returns PostgreSQL to its own unit. No data is deleted. */
public record Undo(Host host) {
  /** The name of the configuration file after the membership has ended. */
  static final String FORMER = ClusterConfiguration.FILE + ".former";

  /** This file exists while a join changes the machine. */
  static final String JOINING = "joining";

  private static final Pattern PORT =
      Pattern.compile("(?m)^[^#\n]*?postgres-port\\h*[=:]\\h*\"?(\\d{1,5})");

  /**
   * Ends the membership, and reports what stays on the machine.
   *
   * @param ports the ports to assume if there is no configuration
   */
  public void run(Ports ports) throws IOException {
    if (!MemberFiles.areInstalled(host)
        && !hasTakenServer()
        && !new Units(host).isEnabled(Units.MEMBER)) {
      removeFence(ports.postgres());
      host.say("This machine is not a member. %s", Host.UNCHANGED);
      return;
    }
    Optional<FormerServer> former = new FormerServers(host).find();
    PatroniServer.forget(host); // This copy may be outdated by the time that it would return.
    stop(ports);
    release(former);
  }

  /** Returns the data directory of the member that {@link #stop} has stopped. */
  Path formerData() {
    return dataOf(settings(FORMER));
  }

  /** Without its configuration the node cannot start, and so cannot compete for the server. */
  void retireConfiguration() throws IOException {
    Path file = host.configuration(ClusterConfiguration.FILE);
    if (Files.exists(file)) {
      Durable.rename(file, host.configuration(FORMER));
    }
  }

  /** Hands PostgreSQL back after {@link #stop}, and reports what stays on the machine. */
  void release(Optional<FormerServer> former) throws IOException {
    if (!host.isContainer()) {
      releaseData(formerData(), former);
    }
    NodeSettings settings = settings(FORMER); // The database may have left its subdirectory.
    Path data = dataOf(settings);
    if (Files.exists(data.resolve("regent.conf"))) {
      host.say("The data directory is %s.", data);
      new FormerRoles(host, data).explainCleanup(settings.postgres().secrets());
    }
    host.say("This machine's other files remain in %s and %s.", Host.STATE, Host.CONFIGURATION);
    new SupervisorGuard(host).explain();
  }

  /** Whether an earlier setup has taken over a PostgreSQL server of this machine. */
  boolean hasTakenServer() throws IOException {
    return new FormerServers(host).find().isPresent();
  }

  /** Stops the member permanently, and cancels its adoption of a database if that is possible. */
  void stop(Ports ports) throws IOException {
    Units units = new Units(host);
    if (!host.isContainer()) {
      units.control("disable", "--now", Units.MEMBER);
      new StartGate(host.path("/")).open();
    }
    retireConfiguration();
    removeFence(Files.exists(host.configuration(FORMER)) ? portOf(FORMER) : ports.postgres());
    units.removeDropIns();
    if (!host.isContainer() && hasTakenServer() && new AdoptionMark(formerData()).isSet()) {
      // This succeeds only if no client can have written to the database since its adoption.
      String configuration = "REGENT_CONFIG=" + host.configuration(FORMER);
      new PostgresUser(host).run("env", configuration, "regent", "adopt", "--undo");
    }
  }

  boolean isJoinUnfinished() {
    return Files.exists(host.configuration(JOINING));
  }

  private void releaseData(Path data, Optional<FormerServer> former) throws IOException {
    if (!Files.exists(data.resolve("regent.conf"))) {
      ServerFiles.removeCopies(host, data);
      new FormerRoles(host, data).forget();
    }
    new MemberSlots(host, data).drop();
    if (former.isPresent()) {
      former.get().handBack(data);
    }
  }

  /** Hides the data of this machine's member from Debian's tools, and blocks other supervisors. */
  public void protectData() throws IOException {
    if (!MemberFiles.areInstalled(host)) {
      host.say("This machine is not a member. %s", Host.UNCHANGED);
      return;
    }
    TakenCluster.protectAgain(
        host, dataOf(settings(ClusterConfiguration.FILE)), portOf(ClusterConfiguration.FILE));
    MemberFiles files = MemberFiles.installed(host);
    SupervisorChecks.ofMember(host, settings(ClusterConfiguration.FILE), files).blockAll();
  }

  /** Reverts {@link #protectData} for a version before 0.4.0, which does not expect it. */
  public void unprotectData() throws IOException {
    Optional<TakenCluster> taken = TakenCluster.find(host);
    if (taken.isPresent()) {
      taken.get().unprotect();
    }
  }

  /** An invalid configuration yields the default port, which may belong to another cluster. */
  private int portOf(String name) throws IOException {
    SettingsReader.Lenient read = read(name);
    List<Integer> written =
        PORT.matcher(Files.readString(host.configuration(name), StandardCharsets.ISO_8859_1))
            .results()
            .map(it -> Integer.valueOf(it.group(1)))
            .toList();
    int port = read.settings().postgres().port();
    return written.isEmpty() || written.contains(port) || read.mistake().isEmpty()
        ? port
        : written.getFirst();
  }

  /** The fence would otherwise block all clients. An arbiter has none. */
  private void removeFence(int port) throws IOException {
    host.programs().run("nft", "delete", "table", "inet", "regent_" + port);
  }

  private NodeSettings settings(String name) {
    return read(name).settings();
  }

  /** Tolerates errors, because an invalid configuration must not prevent removing the package. */
  private SettingsReader.Lenient read(String name) {
    return SettingsReader.readLeniently(
        () -> SettingsReader.loadOther(host.configuration(name), ConfigFactory.empty()));
  }

  private Path dataOf(NodeSettings settings) {
    return host.path(settings.postgres().dataDirectory());
  }
}
