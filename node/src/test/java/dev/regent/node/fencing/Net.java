package dev.regent.node.fencing;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/** A network namespace with an echo server, and an address in it that is not the loopback. */
final class Net implements AutoCloseable {
  static final String OUTSIDE = "198.51.100.1";
  static final String INSIDE = "198.51.100.2";
  static final String INSIDE6 = "2001:db8:1::2";
  static final String BEYOND = "198.51.100.9";

  /**
   * This port is also used on the host, so it is outside the ephemeral range and {@code FreePorts}.
   */
  static final int PORT = 16432;

  static final String NAME = "regent-it";

  private final Path folder;
  private final Process server;

  private Net(Path folder) throws IOException {
    this.folder = folder;
    String classes = EchoServer.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    server =
        new ProcessBuilder(
                "ip",
                "netns",
                "exec",
                NAME,
                Path.of(System.getProperty("java.home", ""), "bin", "java").toString(),
                "-cp",
                classes,
                EchoServer.class.getName(),
                Integer.toString(PORT))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    BufferedReader lines = server.inputReader(StandardCharsets.UTF_8);
    if (!"listening".equals(lines.readLine())) {
      throw new IOException("the echo server does not listen");
    }
  }

  /** Creates the namespace, or skips the test with a reason if that is not possible. */
  static Net make(Path folder) throws Exception {
    assumeTrue(
        run("ip", "netns", "add", NAME),
        "SKIPPED: this needs root, the program ip, and the right to make a network namespace");
    boolean wired =
        run("ip", "link", "add", "rg-out", "type", "veth", "peer", "rg-in", "netns", NAME)
            && run("ip", "addr", "add", OUTSIDE + "/30", "dev", "rg-out")
            && run("ip", "link", "set", "rg-out", "up")
            && inside("ip", "addr", "add", INSIDE + "/30", "dev", "rg-in")
            && inside("ip", "link", "set", "rg-in", "up")
            && inside("ip", "link", "set", "lo", "up");
    boolean firewall = wired && inside("nft", "list", "ruleset");
    if (!firewall) {
      run("ip", "netns", "delete", NAME);
    }
    assumeTrue(firewall, "SKIPPED: this needs the program nft, and a kernel with nf_tables");
    return new Net(folder);
  }

  /**
   * Returns a program that runs {@code nft} in the namespace, and the given command before each
   * line.
   */
  String nft(String before) throws IOException {
    Path script = folder.resolve("nft" + before.hashCode());
    String late =
        before.isEmpty()
            ? ""
            : "while IFS= read -r line; do " + before + "; printf '%s\\n' \"$line\"; done |";
    Files.writeString(script, "#!/bin/sh\n%s ip netns exec %s nft \"$@\"\n".formatted(late, NAME));
    Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
    return script.toString();
  }

  /** Adds IPv6 addresses, and returns whether the kernel supports them. */
  static boolean addIpv6() throws IOException, InterruptedException {
    boolean isSupported =
        run("ip", "addr", "add", "2001:db8:1::1/64", "dev", "rg-out", "nodad")
            && inside("ip", "addr", "add", INSIDE6 + "/64", "dev", "rg-in", "nodad");
    // The kernel answers neighbor solicitations only a moment later, and repeats a lost one after a
    // second, which is the timeout of a connection.
    if (isSupported && !InetAddress.getByName(INSIDE6).isReachable(10_000)) {
      throw new IOException("the namespace does not answer at " + INSIDE6);
    }
    return isSupported;
  }

  /** Returns the orphaned sockets of the namespace. */
  OrphanedSockets orphans() {
    return new OrphanedSockets(Path.of("/proc", Long.toString(server.pid()), "net"), PORT);
  }

  /**
   * Kills the {@link #nft} process, which an unpacked nft runs under its loader's name. The fence's
   * table then has no owner, as on an older kernel.
   */
  static void endNft() throws IOException, InterruptedException {
    run(
        "sh",
        "-c",
        """
        for process in $(ip netns pids %s); do
          while grep -qx 'nft\\|ld-linux.*' /proc/$process/comm; do kill -9 $process; done
        done"""
            .formatted(NAME));
  }

  /** Connects from outside the namespace. Throws if the connection is refused or reset. */
  static Socket connect() throws IOException {
    return connect(0);
  }

  /** Connects from the given source port, or from any port if it is 0. */
  static Socket connect(int port) throws IOException {
    return connect(port, PORT);
  }

  /** Connects to another port in the namespace. */
  static Socket connectTo(int port) throws IOException {
    return connect(0, port);
  }

  /**
   * Connects to another machine through the namespace, which acts as a router but forwards nothing.
   */
  static Socket connectThrough(int port) throws IOException, InterruptedException {
    route(BEYOND);
    return connect(0, BEYOND, port);
  }

  /** Sends the packets for this address into the namespace. */
  static void route(String address) throws InterruptedException {
    if (!run("ip", "route", "replace", address + "/32", "via", INSIDE, "dev", "rg-out")) {
      throw new IllegalStateException("cannot add a route to " + address);
    }
  }

  private static Socket connect(int port, int to) throws IOException {
    return connect(port, INSIDE, to);
  }

  static Socket connect(int port, String host, int to) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(port));
      socket.connect(new InetSocketAddress(host, to), 1000);
      socket.setSoTimeout(1000);
      socket.setTcpNoDelay(true);
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /** Sends one byte and reads its echo. Throws if the connection was closed. */
  static void echo(Socket socket) throws IOException {
    socket.getOutputStream().write(1);
    if (socket.getInputStream().read() != 1) {
      throw new IOException("closed");
    }
  }

  static boolean inside(String... command) throws InterruptedException {
    return run(wrapped(command));
  }

  /** Starts a program in the namespace. */
  static Process start(String... command) throws IOException {
    return new ProcessBuilder(wrapped(command)).start();
  }

  private static String[] wrapped(String... command) {
    List<String> full = new ArrayList<>(List.of("ip", "netns", "exec", NAME));
    full.addAll(List.of(command));
    return full.toArray(String[]::new);
  }

  private static boolean run(String... command) throws InterruptedException {
    try {
      return new ProcessBuilder(command)
              .redirectErrorStream(true)
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .start()
              .waitFor()
          == 0;
    } catch (IOException e) {
      return false;
    }
  }

  @Override
  public void close() {
    try {
      server.destroyForcibly().onExit().join();
      run("ip", "link", "delete", "rg-out");
      run("ip", "netns", "delete", NAME);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
