package dev.regent.docker;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.testing.Await;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The machines of {@code docs/install/debian.md}, and the cluster that its commands create. */
public final class MachineCluster implements TestCluster<Machine> {
  public static final Machine FIRST = new Machine("pg-1", 1);
  public static final Machine SECOND = new Machine("pg-2", 2);
  public static final Machine ARBITER = new Machine("arbiter", 3);
  static final Machine THIRD = new Machine("pg-3", 4);
  static final Machine FOURTH = new Machine("pg-4", 6);

  /** The application server, which is not a member. */
  public static final Machine WEB = new Machine("web", 5);

  static final List<Machine> ALL = List.of(FIRST, SECOND, ARBITER, THIRD, FOURTH, WEB);

  static final String JOIN_FIRST = "regent setup --join regent/pg-1.bundle";

  /** The pooler's address on the application server. */
  static final String POOLER = "localhost:6432";

  /**
   * This is less than {@code timing.witness-gone-after}, so no step can rely on a dead member
   * losing its vote.
   */
  static final Duration TIMEOUT = Duration.ofMinutes(4);

  final Await await = new Await(Duration.ofSeconds(1));
  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(3));
  private final Map<Machine, String> changedAddresses = new HashMap<>();

  /** Starts plain machines that have the package file but have not installed it. */
  static MachineCluster begin() throws IOException {
    Machine.createNetwork();
    boot(Debian.TRIXIE.plain(), FIRST, SECOND, ARBITER, THIRD, WEB);
    return new MachineCluster();
  }

  /** Boots these machines, and copies the package file to them. */
  static void boot(String image, Machine... machines) throws IOException {
    boot(image, "*_a??64.deb", machines);
  }

  /** Boots these machines, and copies the package file that matches the pattern to them. */
  static void boot(String image, String file, Machine... machines) throws IOException {
    bootWithoutPackage(withClassCache(image, built(file)), machines);
    for (Machine each : machines) {
      each.put(built(file), "/root/regent.deb");
    }
  }

  /** Adds the class cache that this package would create to an image, and returns the new name. */
  public static String withClassCache(String image, Path file) throws IOException {
    boolean needsJava = file.toString().endsWith("_all.deb");
    Path context = Output.folder("class-cache");
    Files.copy(file, context.resolve("regent.deb"), StandardCopyOption.REPLACE_EXISTING);
    String tag = image + "-cached";
    Program.docker(
            Duration.ofMinutes(10),
            "",
            "build",
            "--quiet",
            "--network=host",
            "--file=src/machines/class-cache.Dockerfile",
            "--build-arg=MACHINE=" + image,
            "--build-arg=TRAINER=" + (needsJava ? image : Debian.TRIXIE.plain()),
            "--tag=" + tag,
            context.toString())
        .orFail();
    return tag;
  }

  static void bootWithoutPackage(String image, Machine... machines) {
    for (Machine each : machines) {
      each.make(image, ALL.toArray(Machine[]::new));
    }
    Stream.of(machines).forEach(MachineCluster::awaitBoot);
  }

  public static void awaitBoot(Machine machine) {
    // Some units cannot start in a container, so the state may be "degraded".
    new Await()
        .until(
            machine.name() + " has booted",
            TIMEOUT,
            () ->
                machine
                    .tryToType("systemctl is-system-running --wait")
                    .output()
                    .matches("(running|degraded)\n"));
  }

  /** Creates the network, and starts two machines with PostgreSQL and a plain one. */
  static void bootMembers(Debian debian) throws IOException {
    Machine.createNetwork();
    boot(debian.withPostgres(), FIRST, SECOND);
    boot(debian.plain(), ARBITER);
  }

  /** Returns the package file that matches this pattern. */
  public static Path built(String glob) throws IOException {
    return find(Path.of("../machines/target"), glob);
  }

  public static Path find(Path folder, String glob) throws IOException {
    try (DirectoryStream<Path> found = Files.newDirectoryStream(folder, glob)) {
      return found.iterator().next();
    }
  }

  public static TypedPage page(String path) {
    return TypedPage.read(Path.of("../docs", path));
  }

  /**
   * Runs on one machine at a time, because the next command may need the cluster to have recovered.
   */
  public void type(String page, String section) {
    page(page)
        .type(
            section,
            (machine, lines) -> {
              if (page.equals("upgrades/regent.md")) {
                awaitRedundant(FIRST, SECOND);
              }
              named(machine).type(lines);
            });
  }

  /**
   * Runs the manual's commands that create the cluster, except for the installation and the join of
   * the first member.
   *
   * @param options further options for the creation of the bundles
   */
  static void joinOthers(String options) {
    page("install/debian.md")
        .type(
            "Create the cluster",
            (machine, lines) -> {
              if (!lines.startsWith("apt install") && !lines.contains(JOIN_FIRST)) {
                named(machine).type(lines.replace("setup --data", "setup " + options + " --data"));
              }
            });
  }

  public static Machine named(String name) {
    return ALL.stream().filter(each -> each.name().equals(name)).findFirst().orElseThrow();
  }

  @Override
  public Machine member(String name) {
    return named(name);
  }

  @Override
  public void run(String arguments) {
    ARBITER.type("regent " + arguments);
  }

  @Override
  public String sql(Machine member, String statements) {
    return member.sql(statements);
  }

  /** The writer runs on the application server, which needs the package. */
  @Override
  public RunningWriter write() {
    return RemoteWriter.start(WEB, FIRST, SECOND);
  }

  @Override
  public void start(Machine member) {
    if (Machine.running(List.of(member)).findAny().isPresent()) {
      member.type("systemctl start regent");
    } else {
      member.start();
    }
  }

  @Override
  public void stop(Machine member) {
    member.type("systemctl stop regent");
  }

  @Override
  public void kill(Machine member) {
    member.kill();
  }

  String addressOf(Machine machine) {
    return changedAddresses.getOrDefault(machine, machine.address());
  }

  void recordAddress(Machine machine, String address) {
    changedAddresses.put(machine, address);
  }

  /** Asks only running machines, because a request to any other would wait for its timeout. */
  @Override
  public Status status() {
    return Status.ask(client, Machine.running(ALL).map(each -> addressOf(each) + ":7626"));
  }

  /** Switches over to this member, unless it is the primary, and waits for the standby. */
  void makePrimary(Machine machine, Machine standby) {
    awaitRedundant(machine, standby);
    if (!primary().equals(machine)) {
      machine.type("regent switchover --to " + machine.name());
      awaitRedundant(machine, standby);
    }
  }

  @Override
  public Status await(String what, Predicate<Status> condition) {
    return await.until(what, TIMEOUT, this::status, condition);
  }

  @Override
  public Status awaitRedundant() {
    return awaitRedundant(FIRST, SECOND);
  }

  /** Waits for a cluster whose data members are no longer the first two machines. */
  Status awaitRedundant(Machine... data) {
    return await(
        "the cluster is redundant",
        now ->
            now.served()
                && Stream.of(data)
                    .map(Machine::name)
                    .allMatch(each -> now.serves(each) || now.canTakeOver(each)));
  }
}
