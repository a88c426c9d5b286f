package dev.regent.playground.cluster;

import dev.regent.playground.machine.Pause;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A real cluster on the loopback interface. Each member is a process, and each data member has a
 * real PostgreSQL server. The members run the same code as in containers. Only the settings, the
 * kind of fence and the way in which standbys are cloned may differ.
 */
public final class Cluster implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /**
   * The poll interval while waiting for redundancy. More frequent status requests would take CPU
   * time from the members that are starting or cloning.
   */
  private static final Duration REDUNDANCY_POLL_INTERVAL = Duration.ofMillis(300);

  private final Path folder;
  private final Plan plan;
  private final Installation installation;
  private final List<MemberAddress> addresses;
  private final List<Member> members = new CopyOnWriteArrayList<>();
  private final List<Member> former = new CopyOnWriteArrayList<>();
  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(1));

  private Cluster(
      Path folder, Plan plan, Installation installation, List<MemberAddress> addresses) {
    this.folder = folder;
    this.plan = plan;
    this.installation = installation;
    this.addresses = List.copyOf(addresses);
  }

  /**
   * Prepares a cluster in a new folder, without starting a member. Some of its folders belong to
   * the members' account, the rest to the caller.
   *
   * @param checkout the source tree in which the modules were built
   */
  public static Cluster prepare(Plan plan, Path checkout, Path folder) {
    Installation installation = Installation.copy(checkout, folder.resolve("regent"));
    plan.account().check(installation.program("node", List.of("-version")));
    plan.account().check(List.of(plan.postgres().folder().resolve("postgres").toString(), "-V"));
    List<MemberAddress> addresses = MemberAddress.of(plan.standbys() + 1, plan.arbiters());
    Secrets.make(folder.resolve("secrets"));
    plan.account().takeOwnership(folder.resolve("secrets"));
    plan.account().makeFolder(folder.resolve("writer"));
    plan.account().makeFolder(folder.resolve("certificates"));
    Cluster cluster = new Cluster(folder, plan, installation, addresses);
    cluster.certify(addresses);
    Path configuration = cluster.configure("application.conf", addresses);
    addresses.forEach(address -> cluster.members.add(cluster.member(address, configuration)));
    return cluster;
  }

  /** Creates certificates with the command that an operator would use. */
  private void certify(List<MemberAddress> some) {
    List<String> command = new ArrayList<>(installation.program("node", List.of()));
    command.addAll(List.of("certificates", "--folder", folder.resolve("certificates").toString()));
    some.forEach(address -> command.addAll(List.of("--member", address.name() + "=127.0.0.1")));
    plan.account().check(command);
  }

  private Path configure(String name, List<MemberAddress> all) {
    Path configuration = folder.resolve(name);
    try {
      Files.writeString(configuration, ConfigurationFile.render(plan, all, folder));
      Files.setPosixFilePermissions(configuration, PosixFilePermissions.fromString("rw-r--r--"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return configuration;
  }

  private Member member(MemberAddress address, Path configuration) {
    List<String> program =
        new ArrayList<>(installation.program("node", List.of("-Dconfig.file=" + configuration)));
    program.add("node");
    plan.account().makeFolder(folder.resolve(address.name()));
    return new Member(address, folder, plan.account().detachedCommand(program));
  }

  /**
   * Prepares another data member. Its configuration lists all members, but the existing members do
   * not know it yet.
   */
  public Member grow(String name) {
    MemberAddress address = MemberAddress.additional(name);
    List<MemberAddress> all = Stream.concat(addresses.stream(), Stream.of(address)).toList();
    certify(List.of(address));
    Member member = member(address, configure(name + ".conf", all));
    members.add(member);
    return member;
  }

  /** Stops treating the member as part of the cluster, so that its exit is not an error. */
  public void forget(Member member) {
    members.remove(member);
    former.add(member);
  }

  /** Returns the folder that holds all files of this cluster. */
  public Path folder() {
    return folder;
  }

  public Plan plan() {
    return plan;
  }

  /** Returns the installation from which the cluster's processes run. */
  public Installation installation() {
    return installation;
  }

  /** The members' configuration. */
  public Path configuration() {
    return folder.resolve("application.conf");
  }

  /** Appends lines to the configuration of all members. */
  public void configure(String lines) {
    try {
      Files.writeString(configuration(), "\n" + lines + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns a member's configuration file. A member that was added later has its own. */
  public Path configuration(String member) {
    Path own = folder.resolve(member + ".conf");
    return Files.exists(own) ? own : configuration();
  }

  /** The file with the password of user {@code app}. */
  public Path passwordFile() {
    return folder.resolve("secrets/app");
  }

  /** All members, in the configuration's order. */
  public List<Member> members() {
    return List.copyOf(members);
  }

  /** The members with a PostgreSQL server. */
  public List<Member> dataMembers() {
    return members.stream().filter(Member::holdsData).toList();
  }

  public Member member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
  }

  /** Starts every member that is not running. */
  public void start() {
    members.stream().filter(member -> !member.runs()).forEach(Member::start);
  }

  /** Returns the current status, omitting members that do not respond. Blocks for at most 1 s. */
  public Status status() {
    return Status.ask(client, members.stream().filter(Member::runs).map(Member::managementAddress));
  }

  /**
   * Waits until the members' status satisfies the condition.
   *
   * @return the status that satisfied it
   * @throws ClusterException if the deadline passes or a member exits unexpectedly
   */
  public Status await(String what, Duration deadline, Predicate<Status> condition) {
    return await(what, deadline, POLL_INTERVAL, condition);
  }

  private Status await(
      String what, Duration deadline, Duration interval, Predicate<Status> condition) {
    AtomicReference<Status> last = new AtomicReference<>();
    BooleanSupplier isMet =
        () -> {
          Status now = status();
          last.set(now);
          if (condition.test(now)) {
            return true;
          }
          members.forEach(Member::failIfExited);
          return false;
        };
    if (!Pause.until(deadline, interval, isMet)) {
      throw new ClusterException(
          "timed out after %d s waiting for: %s%nthe members report: %s%n%s%ntheir logs are in %s"
              .formatted(deadline.toSeconds(), what, last.get(), logTail(), folder));
    }
    return Objects.requireNonNull(last.get());
  }

  /**
   * Returns the end of each member's log. Failure messages include it because the folder is deleted
   * afterwards.
   */
  private String logTail() {
    return members.stream()
        .map(member -> "the log of %s ends:%n%s".formatted(member.name(), member.logTail()))
        .collect(Collectors.joining("\n"));
  }

  /** Waits until one primary serves clients, and all other data members stream and are in sync. */
  public Status awaitRedundant(Duration deadline) {
    return await(
        "a primary with all standbys in sync",
        deadline,
        REDUNDANCY_POLL_INTERVAL,
        now -> now.redundant(dataMembers()));
  }

  /** Kills all processes and prevents further starts. Idempotent. */
  @Override
  public void close() {
    members.forEach(Member::close);
    former.forEach(Member::close);
    Leftovers.end(folder);
  }
}
