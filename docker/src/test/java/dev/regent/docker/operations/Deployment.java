package dev.regent.docker.operations;

import static dev.regent.docker.Member.ARBITER;
import static dev.regent.docker.Member.PG_MASTER;
import static dev.regent.docker.Member.PG_SLAVE;
import static dev.regent.docker.Member.PG_SLAVE_NEW;

import dev.regent.docker.ConfigurationFile;
import dev.regent.docker.ContainerCluster;
import dev.regent.docker.LoopDisks;
import dev.regent.docker.Member;
import dev.regent.docker.Program;
import dev.regent.docker.Release;
import dev.regent.docker.Shell;
import dev.regent.testing.Await;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** The cluster with its clients, and what its operator knows about it from earlier steps. */
final class Deployment implements AutoCloseable {
  /** How long an outcome may take to become true. Some of Regent's checks run once a minute. */
  static final Duration PATIENCE = Duration.ofSeconds(100);

  /** The lease allows for a busy machine, and the WAL limits for the small volumes. */
  private static final String SETTINGS =
      """
      regent { timing.lease = 3s, replication.drop-after = 3s }
      regent.postgres.settings {
        wal_level = logical, max_slot_wal_keep_size = 256MB, wal_keep_size = 32MB, max_wal_size = 96MB
      }
      """;

  /** The option for the administrators' socket. Not every build of psql looks there. */
  static final String SOCKET = "--host=/run/postgresql";

  /** The role of {@code pg-slave-new}. */
  enum Third {
    ABSENT,
    LOCAL,
    REMOTE
  }

  /** The verified rows at a time to which a restore may return. */
  record Moment(Instant time, BitSet rows) {}

  /** An upgrade or a restore that can be rolled back to this database system. */
  record Rollback(String command, long system) {}

  final ContainerCluster cluster;
  final Ledger ledger = new Ledger();
  final Application application = new Application(ledger);
  final Subscriber subscriber = new Subscriber(this);
  final List<Moment> moments = new ArrayList<>();
  final Set<Moment> possibleGaps = new HashSet<>();
  final Map<String, String> parameters = new TreeMap<>();
  private final Map<String, Shell> shells = new ConcurrentHashMap<>();
  Third third = Third.ABSENT;
  Optional<Rollback> rollback = Optional.empty();
  String formerPassword = "never valid";
  boolean runsFormerRelease;
  boolean hasHadForcedPromotion;
  long system;

  /** The disks whose power can be cut. Without them, the volumes are in memory. */
  Optional<LoopDisks> disks = Optional.empty();

  Deployment(ContainerCluster cluster) {
    this.cluster = cluster;
  }

  void start(Optional<Release> release, boolean hasPowerCuts, String moreSettings) {
    release.ifPresent(Release::build);
    runsFormerRelease = release.isPresent();
    if (hasPowerCuts) {
      disks = Optional.of(cluster.emptyForPowerCuts());
    } else {
      cluster.emptyForOperations();
    }
    cluster.useImage(release.map(Release::image).orElse(cluster.image()));
    ConfigurationFile.add(SETTINGS + moreSettings);
    ConfigurationFile.writePooler("");
    cluster.compose("--profile=pooler", "--profile=proxy", "up", "--wait");
    sql(cluster.primary(), Application.TABLES, "create extension amcheck", Subscriber.PUBLICATION);
    application.setPassword(passwordOn(PG_MASTER));
    application.start();
    system = application.awaitWrite().system();
    subscriber.resynchronize();
  }

  String passwordOn(Member member) {
    return exec(member, "cat", "/run/regent/secrets/app").output().strip();
  }

  /** The member that acknowledges writes, whatever Regent reports. */
  Member primary() {
    return application.awaitWrite().member();
  }

  List<Member> dataMembers() {
    return third == Third.ABSENT ? localMembers() : List.of(PG_MASTER, PG_SLAVE, PG_SLAVE_NEW);
  }

  /** The data members of the first site. */
  List<Member> localMembers() {
    return third == Third.LOCAL ? dataMembers() : List.of(PG_MASTER, PG_SLAVE);
  }

  List<Member> members() {
    return Stream.concat(dataMembers().stream(), Stream.of(ARBITER)).toList();
  }

  Member[] membersExcept(Member member) {
    return members().stream().filter(other -> other != member).toArray(Member[]::new);
  }

  /** Notes that WAL is discarded, so that times within {@code archive_timeout} may become a gap. */
  void discardUnarchivedWal() {
    Instant archived = Instant.now().minus(Duration.ofMinutes(5));
    moments.stream().filter(each -> each.time().isAfter(archived)).forEach(possibleGaps::add);
  }

  /** Returns the shell for checks in a service's container. It would hang in a frozen container. */
  Shell shell(String service) {
    return shells.computeIfAbsent(service, Shell::in);
  }

  Program.Result exec(Member member, String... program) {
    return shell(member.toString()).run(program).orFail();
  }

  String sql(Member member, String... statements) {
    return exec(member, psql("app", statements)).output().strip();
  }

  static String[] psql(String database, String... statements) {
    return Stream.concat(
            Stream.of("psql", "-XAtq", "-vON_ERROR_STOP=1", SOCKET, "-Upostgres", database),
            Stream.of(statements).map("-c"::concat))
        .toArray(String[]::new);
  }

  /** Runs a script in a member's volume, even if the member is stopped. */
  String onDisk(Member member, String script) {
    return disks
        .map(it -> it.run(member, script))
        .orElseGet(
            () -> subscriber.exec("sh", "-ec", "cd /disks/%s; %s".formatted(member, script)));
  }

  /** Repeats assertions until they hold, and otherwise throws their last failure. */
  static void eventually(Runnable assertions) {
    new Await(Duration.ofMillis(500)).untilAsserted(PATIENCE, assertions);
  }

  @Override
  public void close() {
    application.close();
    shells.values().forEach(Shell::close);
    disks.ifPresent(LoopDisks::close);
  }
}
