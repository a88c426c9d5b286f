package dev.regent.node.addon.setup;

import dev.regent.node.Main;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalPrograms;
import dev.regent.node.addon.setup.host.Network;
import dev.regent.node.addon.setup.host.Programs;
import dev.regent.node.addresses.PathProbe;
import dev.regent.node.runtime.AddressBook;
import dev.regent.node.runtime.Deadline;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * A machine whose files are in a temporary directory. Programs that only handle files really run.
 * The network, systemd, nft and the regent command are simulated.
 */
public final class FakeMachine implements Programs, Network {
  private static final Set<String> SIMULATED =
      Set.of("systemctl", "nft", "chown", "regent", "pg_lsclusters", "pgbackrest");

  public final Path root;
  public final List<String> printed = new ArrayList<>();

  /** The simulated commands that have run. */
  public final List<String> commands = new ArrayList<>();

  /** The output of simulated commands, by the start of the command. */
  public final Map<String, String> outputs = new HashMap<>();

  /** The starts of the simulated commands that fail. */
  public final Set<String> failing = new HashSet<>();

  /** The other members that are running, by address. */
  public final Map<String, Response> members = new HashMap<>();

  /** The addresses of host names. */
  public final Map<String, List<String>> names = new HashMap<>();

  /** The ports that a firewall blocks, as HOST:PORT. */
  public final Set<String> blocked = new HashSet<>();

  /** The hosts that large packets do not reach. */
  public final Set<String> behindSmallMtu = new HashSet<>();

  public final Map<String, String> environment = new HashMap<>();

  private final String address;
  private final Set<String> enabled = new HashSet<>();

  public FakeMachine(Path root, String address) throws IOException {
    this.root = root;
    this.address = address;
    Files.createDirectories(root.resolve("run/systemd/system"));
    write("proc/meminfo", "MemTotal:       16384000 kB\n");
    write("etc/passwd", "root:x:0:0::/root:/bin/sh\nwww:x:33:33::/:/bin/sh\n");
    outputs.put("pg_lsclusters", "Ver Cluster Port Status Owner Data directory Log file\n");
  }

  /** Makes {@code pg_lsclusters} list the cluster 17/main. */
  public void listCluster(Path data, String log) {
    String format = "%-3s %-7s %-4s %-6s %-8s %-" + data.toString().length() + "s %s\n";
    outputs.put(
        "pg_lsclusters",
        format.formatted("Ver", "Cluster", "Port", "Status", "Owner", "Data directory", "Log file")
            + format.formatted("17", "main", "5432", "online", "postgres", data, log));
  }

  public Host host() {
    return host(this);
  }

  /** Returns this machine with other programs. */
  public Host host(Programs programs) {
    return new Host(root, programs, this, environment, Main.addOns(), printed::add);
  }

  public Path write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.resolve("..").normalize());
    return Files.writeString(path, text);
  }

  public String read(String file) throws IOException {
    return Files.readString(root.resolve(file));
  }

  /** Creates a program that is never run. */
  public void install(String file) throws IOException {
    var unused = write(file, "").toFile().setExecutable(true);
  }

  /** Returns the modification time of every file. */
  public Map<Path, Object> snapshot() throws IOException {
    Map<Path, Object> times = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        times.put(file, Files.getLastModifiedTime(file));
      }
    }
    return times;
  }

  @Override
  public Result run(List<String> command, String input) throws IOException {
    List<String> words = new ArrayList<>(command);
    if (words.getFirst().equals("runuser")) {
      words.subList(0, 4).clear();
    }
    if (words.getFirst().equals("env") && words.get(2).equals("regent")) {
      words.subList(0, 2).clear();
    }
    if (words.getFirst().equals("regent-secrets")) {
      words.set(0, Path.of("../docker/regent-secrets").toAbsolutePath().toString());
    }
    if (words.getLast().contains("/srv/") && String.join(" ", words).contains("install -d")) {
      words = List.of("mkdir", "-p", words.getLast()); // Only root could set the owner.
    }
    boolean isLookUp = words.size() > 2 && words.get(2).startsWith("command -v");
    if (!isLookUp && !SIMULATED.contains(words.getFirst())) {
      return new LocalPrograms(environment).run(words, input);
    }
    words.remove("--quiet");
    String line = isLookUp ? words.getLast() : String.join(" ", words);
    boolean succeeds = failing.stream().noneMatch(line::startsWith) && simulate(line, words);
    String output =
        outputs.entrySet().stream()
            .filter(each -> line.startsWith(each.getKey()))
            .map(Map.Entry::getValue)
            .findFirst()
            .orElse("");
    return new Result(command, succeeds ? 0 : 1, output, succeeds ? "" : "simulated failure");
  }

  private boolean simulate(String line, List<String> words) {
    if (line.startsWith("systemctl is-")) {
      return enabled.contains(words.getLast());
    }
    commands.add(line);
    if (line.startsWith("systemctl enable")) {
      enabled.add(words.getLast());
    } else if (line.startsWith("systemctl disable")) {
      enabled.remove(words.getLast());
    }
    return true;
  }

  @Override
  public List<String> addresses() {
    return List.of(address);
  }

  @Override
  public List<String> resolve(String host) {
    return AddressBook.isAddress(host) ? List.of(host) : names.getOrDefault(host, List.of());
  }

  @Override
  public boolean isNeighbor(String other) {
    return other.startsWith(address.replaceFirst("\\d+$", ""));
  }

  @Override
  public PathProbe.Port probe(String host, int port) {
    if (blocked.contains(host + ":" + port)) {
      return PathProbe.Port.UNREACHABLE;
    }
    return answers(host, port) ? PathProbe.Port.OPEN : PathProbe.Port.REFUSED;
  }

  @Override
  public Optional<String> lostLargePackets(String host, int port) {
    return Optional.of("to").filter(direction -> behindSmallMtu.contains(host));
  }

  @Override
  public boolean answers(String host, int port) {
    return members.containsKey(host);
  }

  @Override
  public Optional<Response> get(String host, int port, String path) {
    return Optional.ofNullable(members.get(host));
  }

  @Override
  public Closeable listen(List<Integer> ports) {
    return () -> {};
  }

  @Override
  public <T> Optional<T> retry(Duration limit, Deadline.Attempt<T, IOException> attempt)
      throws IOException {
    try {
      return attempt.run();
    } catch (InterruptedException e) {
      throw new AssertionError(e);
    }
  }
}
