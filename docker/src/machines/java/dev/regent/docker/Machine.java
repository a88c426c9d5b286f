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
record Machine(String name, int number) {
  private static final String NETWORK = Compose.PROJECT + "-machines";
  private static final String SUBNET = "10.0.7.";

  /** This is enough to install a package and its dependencies on a busy host. */
  private static final Duration DEADLINE = Duration.ofMinutes(10);

  static void createNetwork() {
    Program.docker(
        "network", "create", "--subnet=" + SUBNET + "0/24", "--gateway=" + SUBNET + "254", NETWORK);
  }

  /** Removes all machines. */
  static void removeAll() {
    String all = Program.docker("ps", "--all", "--quiet", "--filter=network=" + NETWORK);
    all.lines().forEach(each -> Program.docker("rm", "--force", "--volumes", each));
    Program.docker(DEADLINE, "", "network", "rm", NETWORK);
  }

  String address() {
    return SUBNET + number;
  }

  private String container() {
    return Compose.PROJECT + "-" + name;
  }

  /** Boots the machine for the first time. It can resolve the names of the others. */
  void make(String image, Machine... others) {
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
                    "--cap-add=SYS_PTRACE",
                    "--tmpfs=/run",
                    "--tmpfs=/run/lock"),
                Stream.of(others).map(each -> "--add-host=" + each.name + ":" + each.address()),
                Stream.of(image))
            .flatMap(each -> each)
            .toArray(String[]::new));
  }

  void put(Path file, String target) {
    Program.docker("cp", file.toString(), container() + ":" + target);
  }

  /** Runs the script as root, and throws if it fails. */
  String type(String script) {
    return tryToType(script).orFail().output();
  }

  Program.Result tryToType(String script) {
    return Program.docker(
        DEADLINE, "", "exec", "--workdir=/root", container(), "bash", "-euc", script);
  }

  /** Starts the script without waiting for it. */
  Process start(String script) {
    Path log = Output.file("logs", container() + ".log");
    return Program.start(
        List.of("docker", "exec", "--workdir=/root", container(), "bash", "-euc", script),
        Map.of(),
        log,
        log);
  }

  /** Reboots gracefully: systemd stops every unit. */
  void reboot() {
    Program.docker("restart", "--time=90", container());
  }

  /** Cuts its power. */
  void kill() {
    Program.docker("kill", container());
  }

  void start() {
    Program.docker("start", container());
  }
}
