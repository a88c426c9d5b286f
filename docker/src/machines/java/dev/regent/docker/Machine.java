package dev.regent.docker;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * A simulated machine: plain Debian in a container whose first process is systemd.
 *
 * @param number the last part of its address
 */
public record Machine(String name, int number) {
  private static final String NETWORK = Compose.PROJECT + "-machines";
  private static final String SUBNET = "10.0.7.";

  /** The address of this host in the machines' network. */
  public static final String GATEWAY = SUBNET + "254";

  private static final String OTHER_NETWORK = NETWORK + "-other";
  private static final String OTHER_SUBNET = "10.0.8.";

  /** Every machine mounts this at {@code /shared}, and a disk of its own at {@code /disk}. */
  private static final String SHARED_VOLUME = NETWORK + "-shared";

  /** This is enough to install a package and its dependencies on a busy host. */
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  public static void createNetwork() {
    removeAll(); // An interrupted run may have left its machines.
    Program.docker(
        "network", "create", "--subnet=" + SUBNET + "0/24", "--gateway=" + GATEWAY, NETWORK);
  }

  /** Creates the network of {@link #moveToOtherNetwork}, from which no route leads elsewhere. */
  static void createOtherNetwork() {
    Program.docker(
        "network",
        "create",
        "--internal",
        "--subnet=" + OTHER_SUBNET + "0/24",
        "--gateway=" + OTHER_SUBNET + "254",
        OTHER_NETWORK);
  }

  /** Returns those of the machines that are powered on. */
  public static Stream<Machine> running(List<Machine> machines) {
    List<String> names = Program.docker("ps", "--format={{.Names}}").lines().toList();
    return machines.stream().filter(each -> names.contains(each.container()));
  }

  /** Removes all machines. */
  public static void removeAll() {
    String all = Program.docker("ps", "--all", "--quiet", "--filter=network=" + NETWORK);
    all.lines().forEach(each -> Program.docker("rm", "--force", "--volumes", each));
    Program.docker(DEADLINE, "", "network", "rm", NETWORK, OTHER_NETWORK);
    Program.docker(DEADLINE, "", "volume", "rm", SHARED_VOLUME);
  }

  public String address() {
    return SUBNET + number;
  }

  private String container() {
    return Compose.PROJECT + "-" + name;
  }

  /** Boots the machine for the first time. It can resolve the names of the others. */
  public void make(String image, Machine... others) {
    make(image, Stream.of(others).map(each -> "--add-host=" + each.name + ":" + each.address()));
  }

  /** Boots the machine for the first time. It resolves all other names through this server. */
  public void makeWithNameServer(String image, Machine server) {
    make(image, Stream.of("--dns=" + server.address(), "--dns-search=."));
  }

  private void make(String image, Stream<String> options) {
    Program.docker(
        Stream.of(
                Stream.of(
                    "run",
                    "--detach",
                    "--name=" + container(),
                    "--hostname=" + name,
                    "--network=" + NETWORK,
                    "--ip=" + address(),
                    "--cgroupns=private",
                    "--security-opt=seccomp=unconfined",
                    "--security-opt=apparmor=unconfined",
                    "--security-opt=systempaths=unconfined",
                    "--cap-add=SYS_ADMIN",
                    "--cap-add=NET_ADMIN",
                    "--cap-add=SYS_NICE",
                    "--cap-add=SYS_PTRACE",
                    // These units would replace the host's binfmt handlers and kernel parameters.
                    "--env=SYSTEMD_PROC_CMDLINE=systemd.mask=systemd-binfmt.service"
                        + " systemd.mask=systemd-sysctl.service",
                    "--device-cgroup-rule=c 10:200 rw", // A VirtualMachine needs a tap device.
                    "--volume=/disk",
                    "--volume=" + SHARED_VOLUME + ":/shared",
                    "--tmpfs=/run",
                    "--tmpfs=/run/lock"),
                options,
                Stream.of(image))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }

  /**
   * Moves the machine to the other network, and returns its address there. The former subnet stays
   * attached as an empty local network, so that no packet to a former address leaves this host.
   */
  String moveToOtherNetwork() {
    Program.docker(
        "network", "connect", "--ip=" + OTHER_SUBNET + number, OTHER_NETWORK, container());
    type("ip -4 address flush dev eth0; ip route add %s0/24 dev eth0".formatted(SUBNET));
    return OTHER_SUBNET + number;
  }

  public void put(Path file, String target) {
    Program.docker("cp", file.toString(), container() + ":" + target);
  }

  /** Runs the script as root, and throws if it fails. */
  public String type(String script) {
    return tryToType(script).orFail().output();
  }

  /** Runs statements as the superuser, also on a server that Regent does not manage. */
  public String sql(String statements) {
    return type("cd / && runuser -u postgres -- psql -XAtqc \"%s\"".formatted(statements)).strip();
  }

  public Program.Result tryToType(String script) {
    return Program.docker(
        DEADLINE, "", "exec", "--workdir=/root", container(), "bash", "-euc", script);
  }

  /** Starts the script without waiting for it. */
  Process start(String script) {
    Path log = Output.file("logs", container() + ".log");
    return start(log, log, script);
  }

  Process start(Path output, Path errors, String script) {
    return Program.start(
        List.of("docker", "exec", "--workdir=/root", container(), "bash", "-euc", script),
        Map.of(),
        output,
        errors);
  }

  /** Reboots gracefully: systemd stops every unit. */
  public void reboot() {
    Program.docker("restart", "--time=90", container());
  }

  public void remove() {
    Program.docker("rm", "--force", "--volumes", container());
  }

  /** Cuts its power. */
  public void kill() {
    Program.docker("kill", container());
  }

  public void start() {
    Program.docker("start", container());
  }
}
