package dev.regent.docker;

import dev.regent.playground.cluster.Status;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import dev.regent.testing.SpeedLimit;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import dev.regent.testing.cluster.WriterReport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The cluster of docker-compose.yml, and the faults that the tests inject. Only one can run on a
 * machine.
 */
public final class ContainerCluster implements TestCluster<Member> {

  /** This is longer than any test. */
  private static final Duration NEVER = Duration.ofHours(1);

  /** The node's private socket directory, which the image's user may use too. */
  static final String SOCKET = "/var/lib/regent/data.socket";

  /** Status requests take processor time from the members that are starting or cloning. */
  private static final Duration REDUNDANCY_POLL_INTERVAL = Duration.ofMillis(400);

  private static final int LAST_LINES = 25;

  private Profile profile = Profile.NONE;
  private Compose compose = new Compose(profile, NEVER);
  private Duration witnessGone = NEVER;
  private CommitLevel wanted = CommitLevel.REMOTE_APPLY;
  private final Await await = new Await();
  private final MemberClient<ClusterStatus> client = MemberClient.forStatus(Duration.ofSeconds(3));
  private Optional<CommitLevel> level = Optional.empty();

  /** Starts a new cluster without any earlier data, and waits until it is redundant. */
  public Startup fresh(CommitLevel commits) {
    return fresh(Profile.NONE, commits);
  }

  /** Starts a new cluster with the members of this profile. */
  Startup fresh(Profile members, CommitLevel commits) {
    return fresh(members, commits, NEVER);
  }

  private Startup fresh(Profile members, CommitLevel commits, Duration gone) {
    return empty(members, commits, gone).begin();
  }

  /** Starts a new cluster from another image. */
  Startup fresh(CommitLevel commits, String image) {
    empty(commits).useImage(image);
    return begin();
  }

  /** Sets the image of the containers that are created from now on. */
  public void useImage(String image) {
    compose = compose.of(image);
  }

  /** Removes all members and data, and selects the services of the operations test. */
  public void emptyForOperations() {
    empty(Profile.OPERATIONS, CommitLevel.REMOTE_APPLY, NEVER);
  }

  /** Like {@link #emptyForOperations}, but with new disks, which the caller must close. */
  public LoopDisks emptyForPowerCuts() {
    empty(Profile.POWER_CUTS, CommitLevel.REMOTE_APPLY, NEVER);
    return LoopDisks.create(this, profile.members());
  }

  /** Runs a Compose command that must succeed. */
  public void compose(String... arguments) {
    compose.run(arguments).orFail();
  }

  /** Removes all members and data, so that the test can prepare the volumes. */
  ContainerCluster empty(CommitLevel commits) {
    return empty(Profile.NONE, commits, NEVER);
  }

  private ContainerCluster empty(Profile members, CommitLevel commits, Duration gone) {
    down();
    profile = members;
    witnessGone = gone;
    wanted = commits;
    compose = new Compose(members, gone);
    ConfigurationFile.write(commits);
    return this;
  }

  /** Starts the members of an empty cluster, which later tests may reuse. */
  Startup begin() {
    Startup startup = Startup.measure(compose, () -> isRedundant(status()));
    level = Optional.of(wanted);
    return startup;
  }

  /** Starts a cluster with commands from the manual. Later tests may reuse it. */
  ContainerCluster begin(Path folder, String lines) {
    type(folder, lines, "");
    awaitRedundant();
    level = Optional.of(wanted);
    return this;
  }

  /** Runs commands from the manual, answers their prompt, and returns their output. */
  String type(Path folder, String lines, String answer) {
    return compose.type(folder, lines, answer).orFail().output();
  }

  /** Creates the network of an empty cluster without starting a member. */
  void makeNetwork() {
    compose.run("up", "--no-start", "--no-deps", Member.PG_SLAVE.service()).orFail();
  }

  /** Returns a redundant cluster: the current one if it is reusable, or else a new one. */
  public ContainerCluster redundant(CommitLevel commits) {
    return redundant(commits, NEVER);
  }

  /** Returns a redundant cluster in which a witness loses its vote after this time. */
  ContainerCluster redundant(CommitLevel commits, Duration gone) {
    if (profile != Profile.NONE || level.isEmpty() || !gone.equals(witnessGone)) {
      fresh(Profile.NONE, commits, gone);
    }
    awaitRedundant();
    if (!level.equals(Optional.of(commits))) {
      reload(commits);
    }
    return this;
  }

  /** Makes the next test start a new cluster. */
  public void preventReuse() {
    level = Optional.empty();
  }

  /** Stops it and deletes its data. */
  void down() {
    level = Optional.empty();
    compose
        .run("--profile", "*", "down", "--volumes", "--remove-orphans", "--timeout", "0")
        .orFail();
  }

  /**
   * Changes the commit level in the file, and reloads it.
   *
   * @return the output of {@code regent reload}
   */
  String reload(CommitLevel commits) {
    ConfigurationFile.write(commits);
    level = Optional.of(commits);
    return exec(Member.ARBITER, "regent", "reload").output();
  }

  /** A standby reconnects when the lease changes, because its timeouts follow from the lease. */
  void awaitReconnection(Member standby, int timeoutMillis) {
    String[] psql = psql("select conninfo from pg_stat_wal_receiver where status = 'streaming'");
    String timeout = "tcp_user_timeout=" + timeoutMillis;
    await.until(
        standby + " streams with " + timeout,
        TIMEOUT,
        () -> tryExec(standby, psql).output().contains(timeout));
    awaitRedundant();
  }

  /** Replaces a member's container, on the old volume; returns when the member is ready. */
  void renew(Member member) {
    compose.run(up("--wait", member.service())).orFail();
  }

  /**
   * Replaces a member's container with these settings, and waits until the cluster is redundant.
   */
  void renew(Member member, Map<String, String> settings) {
    with(settings).run(up("--wait", member.service())).orFail();
    awaitRedundant();
  }

  /** Replaces a member's container with another image, and waits until the member is ready. */
  void renew(Member member, String image) {
    compose.of(image).run(up("--wait", member.service())).orFail();
  }

  /**
   * Replaces a member's container without waiting, because these settings may keep it from
   * starting.
   */
  void replace(Member member, Map<String, String> settings) {
    with(settings).run(up(member.service())).orFail();
  }

  private Compose with(Map<String, String> settings) {
    return compose.with(
        settings.entrySet().stream()
            .map(each -> "-Dregent.%s=%s".formatted(each.getKey(), each.getValue()))
            .collect(Collectors.joining(" ")));
  }

  @Override
  public void stop(Member member) {
    Compose.members("stop", member);
  }

  /** Stops several members at the same time. */
  public void stop(Member... members) {
    Compose.members("stop", members);
  }

  /** Starts the additional members of a larger profile, and leaves the others running. */
  void grow(Profile larger) {
    level = Optional.empty();
    String[] newcomers =
        larger.members().stream()
            .filter(member -> !profile.members().contains(member))
            .map(Member::service)
            .toArray(String[]::new);
    profile = larger;
    compose = new Compose(larger, witnessGone);
    compose.run(up(newcomers)).orFail();
  }

  /** Creates the network link to another site, where the manual's commands start a member. */
  void addSite() {
    use(Profile.TWO_SITES);
    compose.run(up("--build", "line")).orFail();
    await.until(
        "the line is long",
        TIMEOUT,
        () -> compose.run("exec", "-T", "line", "nft", "list", "table", "ip", "line").succeeded());
  }

  /** Removes the link to the other site, with that site's member and its data. */
  void removeSite() {
    compose.run("rm", "--force", "--stop", Member.PG_SLAVE_NEW.service(), "line").orFail();
    Program.docker("volume", "rm", Compose.PROJECT + "_" + Member.PG_SLAVE_NEW);
    use(Profile.NONE);
  }

  private void use(Profile next) {
    profile = next;
    compose = new Compose(next, witnessGone);
  }

  private static String[] up(String... services) {
    return Stream.concat(Stream.of("up", "--detach", "--no-deps"), Stream.of(services))
        .toArray(String[]::new);
  }

  @Override
  public void kill(Member member) {
    Compose.members("kill", member);
  }

  /** Kills several members at the same time. */
  public void kill(Member... members) {
    Compose.members("kill", members);
  }

  @Override
  public void start(Member member) {
    Compose.members("start", member);
  }

  public void start(Member... members) {
    Compose.members("start", members);
  }

  /** Freezes all processes in the container. */
  public void freeze(Member member) {
    Compose.members("pause", member);
  }

  public void thaw(Member member) {
    Compose.members("unpause", member);
  }

  /** Sends a signal to a member's postmaster alone. */
  public void signalPostmaster(Member member, String signal) {
    exec(
        member,
        "sh",
        "-c",
        "kill -%s $(head -n 1 /var/lib/regent/data/postmaster.pid)".formatted(signal));
  }

  /** The links between its members. */
  public Network network() {
    return new Network(profile);
  }

  public Program.Result exec(Member member, String... program) {
    return tryExec(member, program).orFail();
  }

  /** Runs a program in the member's container, and returns its result even if it fails. */
  public Program.Result tryExec(Member member, String... program) {
    return Compose.exec(member, program);
  }

  /** Starts a program in the member's container, with its output in the given file. */
  Process start(Member member, Path output, String... program) {
    List<String> all = new ArrayList<>(List.of("exec", "-T", member.service()));
    all.addAll(List.of(program));
    return compose.start(output, output, all.toArray(String[]::new));
  }

  /** Runs a script as root, who may change all of the member's files. */
  void asRoot(Member member, String script) {
    String process =
        Program.docker("inspect", "--format", "{{.State.Pid}}", Compose.container(member));
    Program.docker(
        "run --rm --cap-add=SYS_ADMIN --cap-add=SYS_PTRACE --security-opt=apparmor=unconfined --pid=host --user=root --entrypoint=nsenter %s --target=%s --mount mount -o remount,rw /"
            .formatted(image(), process)
            .split(" "));
    compose.run("exec", "-T", "--user", "root", member.service(), "sh", "-euc", script).orFail();
  }

  /** Queries a member's PostgreSQL as an administrator, whether or not clients have access. */
  @Override
  public String sql(Member member, String statements) {
    return exec(member, psql(statements)).output().strip();
  }

  @Override
  public void run(String arguments) {
    exec(Member.ARBITER, ("regent " + arguments).split(" "));
  }

  /** Opens a session that lasts as long as the last of these statements. */
  void open(Member member, String... statements) {
    start(member, Output.file("logs", "psql.log"), psql(statements));
  }

  /** Uses Regent's own role, because a test may have locked the superuser out. */
  public static String[] psql(String... statements) {
    return Stream.concat(
            Stream.of("psql", "-h", SOCKET, "-U", "regent", "-d", "app", "-XAtq"),
            Stream.of(statements).flatMap(each -> Stream.of("-c", each)))
        .toArray(String[]::new);
  }

  /** Returns when the member first logged a matching line. All containers share one clock. */
  Instant awaitLogLine(Member member, Instant since, String pattern) {
    return await.present(
        member + " says " + pattern, TIMEOUT, () -> logs().first(member, since, pattern));
  }

  /** Checks the database by a ledger that any writer left on the writer's volume. */
  WriterReport verify(String ledger) {
    return new WriterService(compose).verify(ledger);
  }

  /** Checks the ledger of a finished writer once more. */
  WriterReport verify(RunningWriter writer) {
    return verify(writer.errors().toFile().getName());
  }

  @Override
  public RunningWriter write() {
    return writeAndRead(0);
  }

  RunningWriter writeAndRead(int readers) {
    return new WriterService(compose)
        .start(
            profile.data().stream().map(Member::writerAddress).collect(Collectors.joining(",")),
            readers);
  }

  /** Writes only to this address of a member, a proxy or a pooler. */
  RunningWriter writeTo(String address) {
    return new WriterService(compose).start(address, 0);
  }

  /** Starts a service that is not a member, in the given profile. */
  void startBeside(String profileName, String service) {
    compose
        .run("--profile", profileName, "up", "--build", "--detach", "--no-deps", service)
        .orFail();
  }

  /** Runs a program in the container of a service that is not a member. */
  Program.Result execBeside(String profileName, String service, String input, String... program) {
    List<String> all = new ArrayList<>(List.of("--profile", profileName, "exec", "-T", service));
    all.addAll(List.of(program));
    return compose.run(input, TIMEOUT, all.toArray(String[]::new));
  }

  /** Runs containers in the place of members that are stopped. */
  public OneOffContainer oneOff() {
    return new OneOffContainer(compose);
  }

  /** Returns a client that connects only to this member. */
  Client clientOf(Member member) {
    return new Client(member, exec(member, "cat", "/run/regent/secrets/app").output().strip());
  }

  @Override
  public Member member(String name) {
    return Member.named(name);
  }

  @Override
  public Status status() {
    return Status.ask(
        client, profile.members().stream().map(member -> "127.0.0.1:" + member.managementPort()));
  }

  /** The image that its members run. */
  public String image() {
    return Optional.ofNullable(System.getenv("REGENT_IMAGE")).orElse("regent:latest");
  }

  @Override
  public Status awaitRedundant() {
    return new Await(REDUNDANCY_POLL_INTERVAL)
        .until("the cluster is redundant", TIMEOUT, this::status, this::isRedundant);
  }

  private boolean isRedundant(Status now) {
    return now.served()
        && profile.dataBut(member(now.primary().orElseThrow())).stream()
            .map(Member::service)
            .allMatch(
                it -> now.canTakeOver(it) && now.row(it).flatMap(MemberRow::lagBytes).isPresent());
  }

  /**
   * A primary keeps a longer lease for a minute after a delay, which an earlier test may have
   * caused. A test that limits the time of a failover calls this just before its fault. It waits
   * only if the limit is enforced.
   */
  ConfiguredLease awaitConfiguredLease(Member primary) {
    Await slow = new Await(REDUNDANCY_POLL_INTERVAL);
    return slow.present(
        "the configured lease",
        TIMEOUT,
        () ->
            Optional.of(new ConfiguredLease(logs(), primary, Instant.now()))
                .filter(
                    since -> !SpeedLimit.isEnforced() || hasConfiguredLease(primary.service())));
  }

  private boolean hasConfiguredLease(String primary) {
    Status now = status();
    return now.serves(primary) && now.row(primary).flatMap(MemberRow::longerLease).isEmpty();
  }

  /** Waits until every member that answers reports this problem of these members first. */
  void awaitFirstProblem(ProblemCode code, Member... affected) {
    String[] names = Stream.of(affected).map(Member::service).toArray(String[]::new);
    await("all report %s first".formatted(code), now -> now.allReportFirst(code, names));
  }

  /**
   * Waits until the others report the isolated member first, and that member reports one of them.
   */
  void awaitFirstProblemOfIsolated(Member isolated) {
    String problem = ProblemCode.MEMBER_UNREACHABLE + " [%s]";
    Predicate<Map.Entry<String, String>> isRight =
        view ->
            profile.members().stream()
                .filter(member -> (member == isolated) != view.getKey().equals(isolated.service()))
                .anyMatch(member -> view.getValue().equals(problem.formatted(member)));
    await(
        "each side reports the other first",
        now ->
            now.firstProblems().entrySet().stream().filter(isRight).count()
                == profile.members().size());
  }

  /** Saves the members' logs. */
  public void keepLogs(Path file) {
    try {
      Files.writeString(file, status() + "\n" + logs().all());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Returns the last lines of the members' logs and their status, for a failure report. */
  String lastLines() {
    return logs().last(LAST_LINES, profile.members()) + "\n" + status();
  }

  Logs logs() {
    return new Logs(compose);
  }
}
