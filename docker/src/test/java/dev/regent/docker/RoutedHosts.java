package dev.regent.docker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Three hosts with the kernel's default settings, each in its own subnet behind one router. Host N
 * has the addresses 10.0.N.1 and fd00:N::1, and the router has 10.0.N.254 and fd00:N::fe. No packet
 * can leave these networks.
 */
final class RoutedHosts implements AutoCloseable {
  static final Host FIRST = new Host("pg-1", 1);
  static final Host SECOND = new Host("pg-2", 2);
  static final Host ARBITER = new Host("arbiter", 3);
  static final List<Host> ALL = List.of(FIRST, SECOND, ARBITER);

  private static final String IMAGE = "regent-test-router";
  private static final String ROUTER = Compose.PROJECT + "-router";
  private static final Duration DEADLINE = Duration.ofMinutes(5);

  private final String name;
  private final String processes;

  /**
   * Starts the hosts.
   *
   * @param name the name of the files that keep the members' logs
   */
  RoutedHosts(String image, String name) {
    this.name = name;
    Program.build(DEADLINE, Path.of("src/test/resources/router.Dockerfile"), IMAGE);
    if (Program.docker(DEADLINE, "", "inspect", ROUTER).succeeded()) {
      remove(); // An interrupted run has left them.
    }
    Program.docker(
        "run",
        "--detach",
        "--name=" + ROUTER,
        "--network=none",
        "--sysctl=net.ipv4.ip_forward=1",
        "--sysctl=net.ipv6.conf.all.disable_ipv6=0",
        "--sysctl=net.ipv6.conf.all.forwarding=1",
        "--device=/dev/net/tun",
        "--cap-add=NET_ADMIN",
        // These let the router configure the hosts.
        "--pid=host",
        "--cap-add=SYS_ADMIN",
        "--cap-add=SYS_PTRACE",
        IMAGE);
    ALL.forEach(
        each -> each.make(image, "--network=none", "--sysctl=net.ipv6.conf.all.disable_ipv6=0"));
    processes =
        ALL.stream()
            .map(each -> Program.docker("inspect", "--format={{.State.Pid}}", each.container()))
            .collect(Collectors.joining(" "));
    run(
        """
        for n in 1 2 3; do
          ip link add to$n type veth peer name eth0 netns ${process[n]}
          ip addr add 10.0.$n.254/24 dev to$n
          ip addr add fd00:$n::fe/64 dev to$n nodad
          ip link set to$n up
          on $n ip addr add 10.0.$n.1/24 dev eth0
          on $n ip addr add fd00:$n::1/64 dev eth0 nodad
          on $n ip link set eth0 up
          on $n ip route add default via 10.0.$n.254
          on $n ip route add default via fd00:$n::fe
          echo nameserver 10.0.$n.254 >/proc/${process[n]}/root/etc/resolv.conf
        done""");
  }

  /**
   * Runs a script on the router. In it, {@code on N COMMAND} runs a command in host N's network.
   */
  String run(String script) {
    String prelude =
        """
        process=(0 %s)
        on() { nsenter --net=/proc/${process[$1]}/ns/net "${@:2}"; }
        """
            .formatted(processes);
    return Program.docker("exec", ROUTER, "bash", "-euc", prelude + script);
  }

  @Override
  public void close() {
    for (Host host : ALL) {
      Path log = Output.file("logs", "%s-%s.log".formatted(name, host.name()));
      host.tryToType("docker compose --ansi=never logs --no-log-prefix >'%s'".formatted(log));
    }
    remove();
  }

  private static void remove() {
    for (Host host : ALL) {
      host.tryToType("docker compose --profile=setup down --volumes --timeout=0");
      Program.docker(
          DEADLINE,
          "",
          "exec",
          "--user=root",
          host.container(),
          "rm",
          "-r",
          "/hosts/" + host.name());
      Program.docker(DEADLINE, "", "rm", "--force", host.container());
    }
    Program.docker("rm", "--force", ROUTER);
  }
}
