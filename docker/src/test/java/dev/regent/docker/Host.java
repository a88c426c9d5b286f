package dev.regent.docker;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A simulated Docker host: the network of an idle container, and a directory that serves as its
 * {@code /root}. A second cluster's member on that host has another directory.
 *
 * @param number the last part of its address
 * @param cluster empty for the first cluster
 * @param statusPort the management port of that cluster's member
 */
record Host(String name, int number, String cluster, int statusPort) {
  private static final String NETWORK = Compose.PROJECT + "-hosts";
  private static final String SUBNET = "10.0.7.";
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  Host(String name, int number) {
    this(name, number, "", 7626);
  }

  static void makeAll(List<Host> all, String image) {
    if (Program.docker(DEADLINE, "", "network", "inspect", NETWORK).succeeded()) {
      removeAll(all); // An interrupted run has left them.
    }
    Program.docker(
        "network", "create", "--subnet=" + SUBNET + "0/24", "--gateway=" + SUBNET + "254", NETWORK);
    all.forEach(each -> each.make(image, "--network=" + NETWORK, "--ip=" + each.address()));
  }

  /** Starts the host with these options of {@code docker run}. */
  void make(String image, String... network) {
    List<String> command = new ArrayList<>(List.of("run", "--detach", "--name=" + container()));
    command.addAll(List.of(network));
    command.add("--volume=" + folder().getParent() + ":/hosts");
    command.addAll(List.of("--entrypoint=sleep", image, "infinity"));
    Program.docker(command.toArray(String[]::new));
    prepare();
  }

  /** Returns this host's member of another cluster. */
  Host in(String another, int itsStatusPort) {
    Host same = new Host(name, number, another, itsStatusPort);
    same.prepare();
    return same;
  }

  private void prepare() {
    try {
      Files.copy(
          Path.of("member.yml"),
          folder().resolve("compose.yml"),
          StandardCopyOption.REPLACE_EXISTING);
      Files.writeString(
          folder().resolve("compose.override.yml"),
          """
          services:
            member: {network_mode: "container:%1$s"}
            setup: {network_mode: "container:%1$s"}
          """
              .formatted(container()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Removes these hosts with their containers and files. */
  static void removeAll(List<Host> all) {
    all.forEach(Host::leave);
    all.forEach(each -> Program.docker("rm", "--force", each.container()));
    Program.docker("network", "rm", NETWORK);
  }

  /** Removes its member. */
  void leave() {
    type(
        """
        docker compose run --rm --entrypoint=sh setup -c 'rm -rf regent *.bundle /etc/regent/*'
        docker compose --profile=setup down --volumes --timeout=0""");
  }

  String address() {
    return SUBNET + number;
  }

  String status() {
    return address() + ":" + statusPort;
  }

  String container() {
    return Compose.PROJECT + "-" + name;
  }

  private Path folder() {
    return Output.folder("hosts/" + cluster + name);
  }

  /** Runs these lines in the host's {@code /root}, and throws if they fail. */
  String type(String lines) {
    return tryToType(lines).orFail().output();
  }

  Program.Result tryToType(String lines) {
    String script =
        """
        cd %s
        scp() { docker exec --user=root %s cp "/hosts/%s/$1" "/hosts/%s${2%%:}"; } # Only root can read it.
        %s"""
            .formatted(folder(), container(), cluster + name, cluster, lines);
    return Program.run(
        List.of("bash", "-euc", script),
        Map.of(
            "COMPOSE_PROJECT_NAME",
            container() + cluster,
            "REGENT_CONFIGURATION",
            "./etc",
            "REGENT_STATUS_PORT",
            Integer.toString(statusPort)),
        "",
        DEADLINE);
  }

  /** Adds the firewall rules that Docker has created on the real host. */
  void addDockersFirewallRules() {
    String process = Program.docker("inspect", "--format", "{{.State.Pid}}", container());
    String script =
        "iptables-save | nsenter --net=/proc/%s/ns/net iptables-restore".formatted(process);
    Program.run(List.of("bash", "-euc", script), Map.of(), "", DEADLINE).orFail();
  }

  /** Whether a client that is not a member can reach this host's PostgreSQL. */
  boolean letsClientsIn() {
    try (Socket client = new Socket(address(), 5432)) {
      return client.isConnected();
    } catch (ConnectException e) {
      return false;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Changes its firewall. */
  void nft(String rules) {
    type("docker compose run --rm --entrypoint=nft setup '%s'".formatted(rules));
  }
}
