package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Plan;
import dev.regent.playground.cluster.StateFolder;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.PostgresBinaries;
import dev.regent.playground.machine.Signals;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.cluster.RunningWriter;
import dev.regent.testing.cluster.TestCluster;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster whose members are processes on the loopback interface. */
final class ProcessCluster implements TestCluster<Member>, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessCluster.class);

  private static final int RATE = 100;

  /** An older PostgreSQL version to upgrade from, which {@code ./regent test AREA} installs. */
  static final Path OLDER = Path.of("../target/postgresql/17/bin").toAbsolutePath().normalize();

  private final Cluster processes;
  private final StateFolder state;
  private final StateFolder.Claim claim;
  private boolean grown;

  private ProcessCluster(Plan plan, StateFolder state) {
    this.state = state;
    this.claim = state.create();
    this.processes = Cluster.prepare(plan, Path.of("..").toAbsolutePath(), claim.folder());
  }

  /** Creates a cluster, and starts its members if the annotation asks for that. */
  static ProcessCluster open(OnPlayground wanted) {
    return open(wanted, wanted.standbys(), Plan.arbitersFor(wanted.standbys()));
  }

  /** Creates a cluster of this size. */
  static ProcessCluster open(OnPlayground wanted, int standbys, int arbiters) {
    StateFolder state = StateFolder.open(Path.of(System.getProperty("java.io.tmpdir")));
    PostgresBinaries postgres =
        state.withLock(
            () ->
                wanted.older()
                    ? PostgresBinaries.at(OLDER)
                    : wanted.embedded()
                        ? PostgresBinaries.embedded(state::embeddedPostgres)
                        : PostgresBinaries.choose(state::embeddedPostgres));
    return open(wanted, state, postgres, standbys, arbiters);
  }

  /** Creates a cluster that runs the PostgreSQL programs in this folder. */
  static ProcessCluster open(OnPlayground wanted, Path programs) {
    StateFolder state = StateFolder.open(Path.of(System.getProperty("java.io.tmpdir")));
    int standbys = wanted.standbys();
    return open(wanted, state, PostgresBinaries.at(programs), standbys, Plan.arbitersFor(standbys));
  }

  private static ProcessCluster open(
      OnPlayground wanted,
      StateFolder state,
      PostgresBinaries postgres,
      int standbys,
      int arbiters) {
    Account account = Account.choose();
    LOG.info(
        "PostgreSQL {} ({}), as user {}", postgres.version(), postgres.origin(), account.name());
    Plan plan = new Plan(wanted.commit(), standbys, arbiters, account, postgres);
    if (!wanted.started() && ClassArchive.isMissing()) {
      try (ProcessCluster training = new ProcessCluster(plan, state)) {
        ClassArchive.start(training.processes, training::awaitRedundant);
      }
    }
    ProcessCluster cluster = new ProcessCluster(plan, state);
    if (wanted.patient()) {
      cluster.configure("regent.replication.drop-after = 10s");
    }
    ClassArchive.offer(cluster.processes);
    if (wanted.started()) {
      ClassArchive.start(cluster.processes, cluster::awaitRedundant);
    }
    return cluster;
  }

  Cluster processes() {
    return processes;
  }

  /** Appends these lines to the configuration of all members. */
  void configure(String lines) {
    processes.configure(lines);
  }

  @Override
  public Member member(String name) {
    return processes.member(name);
  }

  @Override
  public Status status() {
    return processes.status();
  }

  @Override
  public void run(String arguments) {
    assertDoesNotThrow(
        () -> new Operator(processes, "arbiter").runs(List.of("regent " + arguments)));
  }

  @Override
  public String sql(Member member, String statements) {
    try (SqlSession client = SqlSession.superuser(member, "app", processes.passwordFile())) {
      return client.run(statements);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public void start(Member member) {
    member.start();
  }

  @Override
  public void stop(Member member) {
    member.stop();
  }

  @Override
  public void kill(Member member) {
    member.kill();
  }

  /** Returns a path in the member's own folder. */
  Path file(Member member, String name) {
    return processes.folder().resolve(member.name()).resolve(name);
  }

  /** Stops the only standby, and waits until commits no longer wait for it. */
  void stopStandby(Member standby) {
    standby.stop();
    await("no standby is in sync", now -> now.inSync().isEmpty());
  }

  /** Creates a member that has not been added to the cluster. Other tests do not expect it. */
  Member grow(String name) {
    grown = true;
    return processes.grow(name);
  }

  boolean isGrown() {
    return grown;
  }

  @Override
  public Status awaitRedundant() {
    return processes.awaitRedundant(TIMEOUT);
  }

  /** Also fails as soon as a member exits unexpectedly. */
  @Override
  public Status await(String what, Predicate<Status> condition) {
    return processes.await(what, TIMEOUT, condition);
  }

  /** Waits until every running member reports this problem of these members first. */
  void awaitFirstProblem(ProblemCode code, Member... affected) {
    String[] names = Stream.of(affected).map(Member::name).toArray(String[]::new);
    // A member that has just been started does not answer yet.
    List<String> others =
        processes.members().stream()
            .filter(it -> it.runs() && !List.of(affected).contains(it))
            .map(Member::name)
            .toList();
    await(
        "all report %s first".formatted(code),
        now -> now.firstProblems().keySet().containsAll(others) && now.allReportFirst(code, names));
  }

  /** Waits until the query returns this text for a superuser in the database {@code app}. */
  void awaitResult(Member server, String query, String expected) {
    await(
        query + " returns " + expected,
        now -> {
          try (SqlSession client = SqlSession.superuser(server, "app", processes.passwordFile())) {
            return expected.equals(client.text(query));
          } catch (SQLException e) {
            return false;
          }
        });
  }

  /** Also waits until the cluster is redundant. */
  @Override
  public Member primary() {
    return processes.member(awaitRedundant().primary().orElseThrow());
  }

  @Override
  public RunningWriter write() {
    return writeAndRead(0);
  }

  RunningWriter writeAndRead(int readers) {
    Load load = Load.start(processes, RATE, readers);
    return new RunningWriter(
            load.process(),
            load.output(),
            load.log(),
            signal -> {
              Signals.send(signal, load.process().pid());
              processes.members().forEach(Member::failIfExited);
            })
        .awaitWrites();
  }

  /** Stops the members and keeps their logs. */
  void keepEvidence() {
    processes.close();
    claim.close();
    LOG.error("the members' logs are in {}", processes.folder());
  }

  @Override
  public void close() {
    processes.close();
    claim.close();
    assertThat(state.remove(claim.folder())).isTrue();
  }
}
