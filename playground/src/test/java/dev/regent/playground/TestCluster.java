package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Plan;
import dev.regent.playground.cluster.StateFolder;
import dev.regent.playground.cluster.Status;
import dev.regent.playground.load.Load;
import dev.regent.playground.load.WriterResult;
import dev.regent.playground.machine.Account;
import dev.regent.playground.machine.PostgresBinaries;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A cluster under test. */
final class TestCluster implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(TestCluster.class);
  private static final Duration TIMEOUT = Duration.ofMinutes(3);
  private static final int RATE = 100;

  /** This many additional rows prove that writes continue. */
  private static final int PROOF = RATE / 4;

  /** An older PostgreSQL version to upgrade from, which {@code ./regent test AREA} installs. */
  static final Path OLDER = Path.of("../target/postgresql/17/bin").toAbsolutePath().normalize();

  private final Cluster cluster;
  private final StateFolder state;
  private final StateFolder.Claim claim;
  private boolean grown;

  private TestCluster(Cluster cluster, StateFolder state, StateFolder.Claim claim) {
    this.cluster = cluster;
    this.state = state;
    this.claim = claim;
  }

  /** Creates a cluster, and starts its members if the annotation asks for that. */
  static TestCluster open(OnPlayground wanted) {
    return open(wanted, wanted.standbys(), Plan.arbitersFor(wanted.standbys()));
  }

  /** Creates a cluster of this size. */
  static TestCluster open(OnPlayground wanted, int standbys, int arbiters) {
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
  static TestCluster open(OnPlayground wanted, Path programs) {
    StateFolder state = StateFolder.open(Path.of(System.getProperty("java.io.tmpdir")));
    int standbys = wanted.standbys();
    return open(wanted, state, PostgresBinaries.at(programs), standbys, Plan.arbitersFor(standbys));
  }

  private static TestCluster open(
      OnPlayground wanted,
      StateFolder state,
      PostgresBinaries postgres,
      int standbys,
      int arbiters) {
    Account account = Account.choose();
    LOG.info(
        "PostgreSQL {} ({}), as user {}", postgres.version(), postgres.origin(), account.name());
    Plan plan = new Plan(wanted.commit(), standbys, arbiters, account, postgres);
    StateFolder.Claim claim = state.create();
    Cluster cluster = Cluster.prepare(plan, Path.of("..").toAbsolutePath(), claim.folder());
    TestCluster trial = new TestCluster(cluster, state, claim);
    if (wanted.patient()) {
      trial.configure("regent.replication.drop-after = 10s");
    }
    ClassArchive.offer(cluster);
    if (wanted.started()) {
      ClassArchive.start(cluster, trial::redundant);
    }
    return trial;
  }

  Cluster cluster() {
    return cluster;
  }

  /** Appends these lines to the configuration of all members. */
  void configure(String lines) {
    cluster.configure(lines);
  }

  /** Runs a {@code regent} command on the arbiter. It must succeed. */
  void run(String command) throws IOException, InterruptedException {
    new Operator(cluster, "arbiter").runs(List.of("regent " + command));
  }

  /** Runs statements as the superuser in the application's database. */
  void sql(Member server, String statements) throws SQLException {
    try (Client client = Client.superuser(server, "app", cluster.passwordFile())) {
      client.run(statements);
    }
  }

  /** Returns a path in the member's own folder. */
  Path file(Member member, String name) {
    return cluster.folder().resolve(member.name()).resolve(name);
  }

  /** Stops the only standby, and waits until commits no longer wait for it. */
  void stopStandby(Member standby) {
    standby.stop();
    await("no standby is in sync", now -> now.inSync().isEmpty());
  }

  /** Creates a member that has not been added to the cluster. Other tests do not expect it. */
  Member grow(String name) {
    grown = true;
    return cluster.grow(name);
  }

  boolean isGrown() {
    return grown;
  }

  /** Waits for one primary, with all others in sync. */
  Status redundant() {
    return cluster.awaitRedundant(TIMEOUT);
  }

  Status await(String what, Predicate<Status> condition) {
    return cluster.await(what, TIMEOUT, condition);
  }

  /** Waits until every running member reports this problem of these members first. */
  void awaitFirstProblem(ProblemCode code, Member... affected) {
    String[] names = Stream.of(affected).map(Member::name).toArray(String[]::new);
    // A member that has just been started does not answer yet.
    List<String> others =
        cluster.members().stream()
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
          try (Client client = Client.superuser(server, "app", cluster.passwordFile())) {
            return expected.equals(client.text(query));
          } catch (SQLException e) {
            return false;
          }
        });
  }

  Member primary() {
    return cluster.member(redundant().primary().orElseThrow());
  }

  /** The first standby in sync. */
  Member standby() {
    return cluster.member(redundant().inSync().iterator().next());
  }

  /** Starts to write, and returns when rows are acknowledged. */
  Load write() {
    Load load = Load.start(cluster, RATE);
    goesOn(load);
    return load;
  }

  /** Starts to write and to read, and returns when the standby serves the readers. */
  Load writeAndRead(int readers) {
    Load load = Load.start(cluster, RATE, readers);
    goesOn(load);
    readsFromStandby(load);
    return load;
  }

  /** Waits until the readers are served by a standby, all of them. */
  void readsFromStandby(Load load) {
    await(
        "readers are on a standby",
        now -> load.isRunning() && LoadReads.readsFromStandbysOnly(load));
  }

  /** Waits until the readers are served by the primary, all of them. */
  void readsFromPrimary(Load load) {
    await(
        "readers are on the primary",
        now -> load.isRunning() && LoadReads.readsFromPrimaryOnly(load));
  }

  /** Waits until more rows are acknowledged. */
  void goesOn(Load load) {
    long enough = load.acknowledged() + PROOF;
    await("writes go on", now -> load.isRunning() && load.acknowledged() >= enough);
  }

  /** Stops the writer; fails unless each acknowledged row exists once. */
  WriterResult nothingLost(Load load) {
    goesOn(load);
    WriterResult verdict = load.finish();
    assertThat(verdict.exitStatus()).as("%s", verdict.report()).isZero();
    assertThat(verdict.lost()).as("%s", verdict.report()).isZero();
    assertThat(verdict.acknowledged()).isPositive();
    LOG.info("outage {} ms, {} rows", verdict.outage().toMillis(), verdict.acknowledged());
    return verdict;
  }

  /** Stops the members and keeps their logs. */
  void keepEvidence() {
    cluster.close();
    claim.close();
    LOG.error("the members' logs are in {}", cluster.folder());
  }

  @Override
  public void close() {
    cluster.close();
    claim.close();
    assertThat(state.remove(claim.folder())).isTrue();
  }
}
