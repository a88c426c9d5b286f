package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.Catalog;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A primary and a standby with a repository, and the random operations of {@link RandomRestoresIT}.
 */
final class RandomWorkload implements AutoCloseable {
  static final String SETTINGS =
      "postgres.settings { max_prepared_transactions = 50, shared_buffers = 16MB, max_connections = 40 }\n"
          + "backup.options.compress-type = lz4";

  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  /** The operations so far, for a failure's message. */
  final List<String> log = new ArrayList<>();

  private final Path folder;
  private final Random random;
  private final List<String> databases = new ArrayList<>(List.of("app"));
  private final List<String> prepared = new ArrayList<>();
  private final List<Session> open = new ArrayList<>();
  private final List<Catalog.Range> reportedGaps = new ArrayList<>();
  private BackedUp primary;
  private BackedUp standby;
  private Watched watched;
  private int epoch = 1;
  private int counter;

  private boolean isInOutage;

  /** Two failovers in one outage lose WAL, because each replaces a member by a new clone. */
  private int failoversInOutage;

  /** When the primary last reported that everything can be restored. */
  private Instant healthyAt = now();

  /** Odd seeds archive in parallel, and every fourth seed discards WAL during an outage. */
  RandomWorkload(Path folder, Random random, long seed) throws Exception {
    this.folder = folder;
    this.random = random;
    String options =
        seed % 2 == 1
            ? "archive-async = y, process-max = 3"
            : seed % 4 == 0 ? "archive-push-queue-max = 12MiB" : "";
    String lines =
        BackedUp.repositoryAnd(folder, "%s\nbackup.options { %s }".formatted(SETTINGS, options));
    primary = new BackedUp("one", folder, lines).asFirstPrimary();
    standby = new BackedUp("two", folder, lines);
    watched = new Watched(primary);
    for (String name : List.of("fast", "slow")) {
      Path location = Files.createDirectory(folder.resolve(name));
      primary.commit("create tablespace %s location '%s'".formatted(name, location));
    }
    primary.commit("create table ledger (id int)");
    createDatabase();
    attachStandby();
    primary.backUp();
    assertThat(watched.findings()).isEmpty();
  }

  BackedUp primary() {
    return primary;
  }

  List<String> databases() {
    return List.copyOf(databases);
  }

  /** Runs a few operations. The first one often destroys something that the last moment had. */
  void step() throws Exception {
    switch (random.nextInt(5)) {
      case 0, 1 -> dropDatabase();
      case 2 -> onTable("drop table %s");
      case 3 -> onTable("truncate %s");
      default -> moveDatabase();
    }
    for (int i = 2 + random.nextInt(3); i > 0; i--) {
      operate();
    }
  }

  private void operate() throws Exception {
    switch (random.nextInt(24)) {
      case 0, 1, 2, 3, 4 -> createDatabase();
      case 5, 6, 7 -> createTable(any(databases));
      case 8, 9 -> onTable("insert into %s select generate_series(1, " + random.nextInt(30) + ")");
      case 10 -> onTable("delete from %s where id %% 3 = 0");
      case 11, 12 -> onTable("alter table %s set tablespace " + any(List.of("fast", "pg_default")));
      case 13, 14 ->
          open.add(begin("begin", "insert into public.ledger values (%d)".formatted(++counter)));
      case 15 -> endLongTransaction();
      case 16, 17 -> prepare();
      case 18 -> endPrepared();
      case 19, 20 -> failOver();
      case 21, 22 -> beginOrEndOutage();
      default -> backUp(any(List.of("full", "diff", "incr")));
    }
  }

  /** Returns the current time, sometimes while a transaction that destroys a table is open. */
  Instant markMoment() throws Exception {
    List<String> tables = tables("app");
    if (tables.isEmpty() || random.nextInt(4) > 0) {
      return now();
    }
    try (Session session = begin("open drop", "drop table public." + any(tables))) {
      Instant time = now();
      session.run(any(List.of("commit", "rollback")));
      return time;
    }
  }

  private void createDatabase() throws Exception {
    if (databases.size() < 3) {
      String name = "d" + ++counter;
      run(
          "app",
          "create database %s strategy %s".formatted(name, any(List.of("wal_log", "file_copy"))));
      databases.add(name);
      createTable(name);
    }
  }

  private void dropDatabase() throws Exception {
    if (databases.size() > 1) {
      run("app", "drop database " + databases.removeLast());
    }
  }

  /**
   * Tables use the other tablespace, because a database cannot move to one that it already uses.
   */
  private void moveDatabase() throws Exception {
    if (databases.size() > 1 && tablespaceCount(databases.getLast()).equals("0")) {
      run(
          "app",
          "alter database %s set tablespace %s"
              .formatted(databases.getLast(), any(List.of("slow", "pg_default"))));
      // PostgreSQL logs the removal of the old directory after the commit, and does not flush it.
      // An immediate failover would leave that directory, and the database could not move back.
      primary.commit("select pg_logical_emit_message(true, 'flush', '')");
    }
  }

  private String tablespaceCount(String database) throws Exception {
    try (Session session = primary.member.sessions().open(database, TIMEOUT)) {
      return session.text("select count(*) from pg_class where reltablespace = 1663");
    }
  }

  private void createTable(String database) throws Exception {
    run(
        database,
        "create table t%d as select generate_series(1, %d) as id"
            .formatted(++counter, random.nextInt(30)));
  }

  private void onTable(String statement) throws Exception {
    String database = any(databases);
    List<String> tables = tables(database);
    if (tables.isEmpty()) {
      createTable(database);
    } else {
      run(database, statement.formatted(any(tables)));
    }
  }

  private List<String> tables(String database) throws Exception {
    try (Session session = primary.member.sessions().open(database, TIMEOUT)) {
      return session
          .ask(
              "select tablename from pg_tables where tablename ~ '^t\\d' order by 1",
              Session.Reader::texts)
          .stream()
          .map(List::getFirst)
          .toList();
    }
  }

  private Session begin(String name, String statement) throws Exception {
    log.add(name);
    Session session = primary.member.sessions().open("app", TIMEOUT);
    session.run("begin");
    session.run(statement);
    return session;
  }

  private void endLongTransaction() throws Exception {
    if (!open.isEmpty()) {
      log.add("end");
      try (Session session = open.removeFirst()) {
        session.run(any(List.of("commit", "commit", "rollback")));
      }
    }
  }

  private void prepare() throws Exception {
    prepared.add("p" + ++counter);
    try (Session session =
        begin("prepare", "insert into public.ledger values (%d)".formatted(counter))) {
      session.run("prepare transaction '%s'".formatted(prepared.getLast()));
    }
  }

  private void endPrepared() throws Exception {
    if (!prepared.isEmpty()) {
      run(
          "app",
          "%s prepared '%s'".formatted(any(List.of("commit", "rollback")), prepared.removeFirst()));
    }
  }

  /** Kills the primary once the standby has all commits, as with synchronous replication. */
  private void failOver() throws Exception {
    if (discardsWal()) {
      return; // A new primary queues more WAL than the small limit, so every failover is a gap.
    }
    log.add("failover");
    String end = primary.member.superuserText("select pg_current_wal_flush_lsn()");
    String hasAll = "select pg_last_wal_replay_lsn() >= '%s'".formatted(end);
    new Await(Duration.ofMillis(20))
        .until(TIMEOUT, () -> standby.member.superuserText(hasAll).equals("t"));
    BackedUp old = primary;
    old.member.ask("kill", old.member.postgres.server().kill());
    open.forEach(Session::abort);
    open.clear();
    primary = standby;
    standby = old;
    primary.member.promote(new Epoch(++epoch));
    watched = new Watched(primary);
    attachStandby();
    if (isInOutage) {
      failoversInOutage++;
      assertThat(watched.codes()).contains(ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE);
    } else {
      catchUp();
    }
  }

  private void attachStandby() throws Exception {
    TestMember member = standby.member;
    untilInTime(() -> member.cloneFrom(primary.member));
    member.ask("start", member.postgres.server().start());
    untilInTime(
        () ->
            member.ask("follow", member.postgres.replication().follow(primary.member.upstream())));
    primary.member.awaitStreaming(member);
  }

  /** Repeats an operation that has timed out on a busy machine, as a node does. */
  private static void untilInTime(Runnable operation) {
    for (int attempt = 1; ; attempt++) {
      try {
        operation.run();
        return;
      } catch (PostgresException e) {
        if (attempt == 5
            || !String.valueOf(e.getMessage()).matches("(?s).*(timed out|timeout expired).*")) {
          throw e;
        }
      }
    }
  }

  /** Leaves an empty directory in the repository's place, as a missing mount does. */
  private void beginOrEndOutage() throws Exception {
    Path repository = folder.resolve("repository");
    Path hidden = folder.resolve("unmounted");
    if (!isInOutage) {
      catchUp();
      log.add("outage");
      isInOutage = true;
      Files.move(repository, hidden);
      Files.createDirectory(repository);
      watched.fillSegments(1 + random.nextInt(5));
      assertThat(watched.codes()).contains(ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE);
    } else {
      log.add("return");
      isInOutage = false;
      Files.delete(repository); // This fails if anything has written to the empty directory.
      Files.move(hidden, repository);
      catchUp();
    }
  }

  /** Archives all WAL. Takes a backup if the primary reports the need, as the schedule would. */
  private void catchUp() throws Exception {
    Instant start = now();
    watched.fillSegments(1);
    watched.awaitArchiver(() -> watched.waitingFiles() == 0);
    List<ProblemCode> problems = watched.codes();
    if (!problems.isEmpty()) {
      assertThat(problems).as("%s", log).containsExactly(ProblemCode.BACKUP_NOT_RESTORABLE);
      assertThat(discardsWal() || failoversInOutage > 1).as("%s", log).isTrue();
      log.add("gap");
      reportedGaps.add(new Catalog.Range(healthyAt, primary.backUp().stop()));
      assertThat(watched.findings()).isEmpty();
      start = now();
    }
    healthyAt = start;
    failoversInOutage = 0;
  }

  private boolean discardsWal() {
    return primary.repository.settings().discardsWal();
  }

  private void backUp(String type) throws Exception {
    if (!isInOutage) {
      catchUp();
      log.add("backup");
      var unused = LiveCluster.onPrimary(primary.repository).backUp(type, line -> {});
      assertThat(watched.findings()).as("%s", log).isEmpty();
    }
  }

  /** Makes the last moment restorable. */
  void finish() throws Exception {
    step();
    if (isInOutage) {
      beginOrEndOutage();
    }
    catchUp();
  }

  boolean isInReportedGap(Instant time) {
    return reportedGaps.stream().anyMatch(gap -> gap.contains(time));
  }

  /** Counts the operations by their kind. */
  Map<String, Long> counts() {
    return log.stream()
        .map(it -> it.replaceFirst(" ([dt]\\d|').*", ""))
        .collect(Collectors.groupingBy(it -> it, TreeMap::new, Collectors.counting()));
  }

  private void run(String database, String statement) throws Exception {
    log.add(statement);
    primary.commit(database, statement);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private static Instant now() {
    return Instant.now().truncatedTo(ChronoUnit.MICROS);
  }

  @Override
  public void close() {
    open.forEach(Session::abort);
    primary.close();
    standby.close();
  }
}
