package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.DamageTargets.Group;
import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Status;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** A cluster with one small table, on which one damage after the other is tried. */
final class DamageTrial implements AutoCloseable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(300);

  /** A repair that takes longer counts as missing. The slowest waits for three timeouts of 10 s. */
  private static final Duration REPAIR_TIMEOUT =
      Duration.ofSeconds(Long.getLong("damage.seconds", 120));

  /** A standby that lacks rows for this long, although it is in sync, has lost them. */
  private static final Duration LAG_TIMEOUT = Duration.ofSeconds(5);

  /** With two damaged copies a repair is not required, so the wait for one is shorter. */
  private static final Duration SHARED_DAMAGE_TIMEOUT = REPAIR_TIMEOUT.dividedBy(2);

  private static final int FIRST_ROWS = 1000;

  /** Matches PostgreSQL's errors, except those that any stop, start or failover causes. */
  private static final Pattern SERVER_ERROR =
      Pattern.compile(
          """
          (?m)^.*((ERROR|FATAL|PANIC):  (?!the database system is|terminating |could not connect to the\
          |could not (receive|send) (data|end-of)|replication slot "|pg_hba.conf rejects|no pg_hba.conf\
          |connection to client lost|canceling |postmaster exited|cannot execute |recovery is in progress\
          |password authentication failed for user "regent_any)|terminated by signal (?!9)).*""");

  private static final Pattern NODE_REPAIR =
      Pattern.compile(
          "damaged|changed the mode|does not start|cloning|killing PostgreSQL, because");

  private static final Pattern COMMAND =
      Pattern.compile("regent (reinit [\\w-]+|switchover|certificates)");

  /** The state of the member while its file is damaged. */
  enum Moment {
    RUNNING,
    STOPPED,
    KILLED,
    POWER_CUT
  }

  /** Which members are damaged. */
  enum Reach {
    ONE_MEMBER,
    /** The other member is damaged too, usually in the same file. */
    TWO_MEMBERS,
    /** The primary is damaged, and the standby is then cloned from it. */
    SOURCE_OF_A_CLONE
  }

  enum Outcome {
    /** Nothing was reported, and the cluster works with every row. */
    UNNOTICED,
    /**
     * Nothing was reported, and the damaged server returns too few rows, as PostgreSQL alone would.
     */
    UNNOTICED_WITH_MISSING_ROWS,
    /** The node has repaired the damage before PostgreSQL met it. */
    REPAIRED_EARLY,
    /** PostgreSQL has noticed the damage, and the cluster is redundant again with every row. */
    REPAIRED,
    /** The doctor has named the file, and a command that repaired the cluster. */
    ADVISED,
    /** More than one copy is damaged, and the doctor reports that. */
    REPORTED,
    /** The damage is neither repaired nor reported, or rows that a member had are gone. */
    NEITHER
  }

  /** The result of a damage, and whether the cluster is certain to be intact again. */
  record Result(Outcome outcome, String description, boolean isReusable) {}

  private enum Health {
    INTACT,
    ROWS_MISSING,
    BROKEN
  }

  private final ProcessCluster cluster;
  private final Cluster processes;
  private String database = "";
  private String table = "";
  private final Set<Integer> acknowledged = new HashSet<>();
  private int lastRow = FIRST_ROWS;
  private String lastFailure = "";

  DamageTrial(OnPlayground wanted) {
    cluster = ProcessCluster.open(wanted);
    processes = cluster.processes();
  }

  /** Waits for the cluster, and creates the table. */
  void prepare() throws SQLException, IOException, InterruptedException {
    processes.start();
    cluster.awaitRedundant();
    // This creates the file of the cluster settings.
    new Operator(processes, "arbiter").exec("config", "set", "work_mem", "5MB");
    try (SqlSession client = SqlSession.of(cluster.primary(), processes.passwordFile())) {
      client.run("create table numbers (number int primary key, note text default 'acknowledged')");
      client.run(
          "insert into numbers select generate_series(1, %d); analyze numbers"
              .formatted(FIRST_ROWS));
      table = client.text("select pg_relation_filepath('numbers')");
      database = client.text("select 'base/' || oid from pg_database where datname = 'app'");
    }
    IntStream.rangeClosed(1, FIRST_ROWS).forEach(acknowledged::add);
    assertThat(awaitIntact()).as(lastFailure).isEqualTo(Health.INTACT);
  }

  Result run(Random random) throws IOException, InterruptedException {
    Moment drawn = Moment.values()[List.of(0, 0, 0, 1, 2, 2, 3, 3).get(random.nextInt(8))];
    Moment moment = Moment.valueOf(System.getProperty("damage.moment", drawn.name()));
    Reach usual = Reach.values()[List.of(0, 0, 0, 0, 0, 0, 0, 1, 1, 2).get(random.nextInt(10))];
    Reach reach = Reach.valueOf(System.getProperty("damage.reach", usual.name()));
    if (reach != Reach.ONE_MEMBER) {
      return runWithSecondCopy(reach, random);
    }
    long epoch = cluster.awaitRedundant().epoch();
    boolean primary = random.nextBoolean();
    Member victim = primary ? cluster.primary() : cluster.standby();
    String copy = copyOf(victim);
    switch (moment) {
      case RUNNING -> {}
      case STOPPED -> victim.stop();
      case KILLED -> victim.kill();
      case POWER_CUT -> processes.members().parallelStream().forEach(Member::kill);
    }
    int serverLog = read(victim.postgresLog()).length();
    int nodeLog = read(victim.log()).length();
    DamageTargets targets = new DamageTargets(processes, victim, database);
    Path file = targets.draw(random);
    FileDamage damage = FileDamage.inflict(file, targets.home(), random);
    Set<Integer> stored = storedRows();
    processes.start();
    Health health = awaitIntact();
    Optional<String> error =
        SERVER_ERROR
            .matcher(after(victim.postgresLog(), serverLog))
            .results()
            .map(MatchResult::group)
            .findFirst();
    Outcome outcome =
        switch (health) {
          case INTACT ->
              error.isPresent()
                  ? Outcome.REPAIRED
                  : NODE_REPAIR.matcher(after(victim.log(), nodeLog)).find()
                      ? Outcome.REPAIRED_EARLY
                      : Outcome.UNNOTICED;
          case ROWS_MISSING ->
              error.isPresent() ? Outcome.NEITHER : Outcome.UNNOTICED_WITH_MISSING_ROWS;
          case BROKEN -> followsAdvice(victim, damage.path) ? Outcome.ADVISED : Outcome.NEITHER;
        };
    if (!areKept(stored)) {
      return new Result(
          Outcome.NEITHER, "%s, %s | %s".formatted(moment, damage, lastFailure), false);
    }
    boolean cloned = !copyOf(victim).equals(copy);
    String description =
        "%s %s, %s%s%s%s"
            .formatted(
                moment,
                primary ? "primary" : "standby",
                damage,
                cloned ? ", cloned" : "",
                error.map(line -> " | " + line).orElse(""),
                health == Health.INTACT ? "" : " | " + lastFailure);
    boolean isReusable =
        outcome != Outcome.NEITHER
            && ((health != Health.ROWS_MISSING
                    && cleanUp(damage, targets.group(file), cloned, victim))
                || replace(victim))
            && (!primary
                || error.isEmpty()
                || processes.status().epoch() == epoch
                || restartBoth());
    return new Result(outcome, description.replace(processes.folder() + "/", ""), isReusable);
  }

  /** Damages the primary and the standby, or the primary from which the standby is then cloned. */
  private Result runWithSecondCopy(Reach reach, Random random)
      throws IOException, InterruptedException {
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    DamageTargets first = new DamageTargets(processes, primary, database);
    DamageTargets second = new DamageTargets(processes, standby, database);
    String copy = copyOf(primary);
    boolean isRunning = random.nextBoolean();
    if (!isRunning) {
      List.of(primary, standby).parallelStream().forEach(Member::kill);
    }
    int logged = read(primary.postgresLog()).length();
    Path file =
        random.nextBoolean()
            ? first.home().resolve("data").resolve(table)
            : first.drawFromData(random);
    Path same = second.home().resolve(first.home().relativize(file));
    List<FileDamage> damages =
        new ArrayList<>(List.of(FileDamage.inflict(file, first.home(), random)));
    if (reach == Reach.TWO_MEMBERS) {
      Path other = Files.exists(same) && random.nextInt(3) > 0 ? same : second.drawFromData(random);
      damages.add(FileDamage.inflict(other, second.home(), random));
    }
    Set<Integer> stored = storedRows();
    processes.start();
    if (reach == Reach.SOURCE_OF_A_CLONE) {
      new Operator(processes, standby.name())
          .exec("reinit", standby.name(), "--force", "--yes", "--timeout=30");
    }
    Health health = awaitIntact(SHARED_DAMAGE_TIMEOUT);
    boolean isNoticed = SERVER_ERROR.matcher(after(primary.postgresLog(), logged)).find();
    Outcome outcome =
        switch (health) {
          case INTACT -> isNoticed ? Outcome.REPAIRED : Outcome.UNNOTICED;
          case ROWS_MISSING ->
              isReported() ? Outcome.REPORTED : Outcome.UNNOTICED_WITH_MISSING_ROWS;
          case BROKEN -> isReported() ? Outcome.REPORTED : Outcome.NEITHER;
        };
    boolean isKept = areKept(stored);
    // The standby is replaced, because it has its own damage or a clone of the primary's.
    boolean isReusable =
        isKept
            && outcome == Outcome.UNNOTICED
            && cluster.primary().equals(primary)
            && copyOf(primary).equals(copy)
            && cleanUp(damages.getFirst(), first.group(file), false, primary)
            && replace(standby);
    String description =
        "%s, %s, %s%s"
            .formatted(
                reach,
                isRunning ? Moment.RUNNING : Moment.KILLED,
                damages,
                health == Health.INTACT && isKept ? "" : " | " + lastFailure);
    return new Result(
        isKept ? outcome : Outcome.NEITHER,
        description.replace(processes.folder() + "/", ""),
        isReusable);
  }

  private Set<Integer> storedRows() throws IOException {
    Set<Integer> rows =
        StoredRows.of(
            processes.members().stream().map(it -> processes.folder().resolve(it.name())).toList(),
            table);
    rows.retainAll(acknowledged);
    return rows;
  }

  /**
   * Whether every row that a member had after the damage is still in a data directory or set aside.
   */
  private boolean areKept(Set<Integer> before) throws IOException {
    Set<Integer> gone = new TreeSet<>(before);
    gone.removeAll(storedRows());
    lastFailure += gone.isEmpty() ? "" : " | %d rows were destroyed".formatted(gone.size());
    return gone.isEmpty();
  }

  private Stream<Finding> findings() {
    return processes.status().members().values().stream().flatMap(row -> row.findings().stream());
  }

  private boolean isReported() {
    List<ProblemCode> codes =
        findings().map(Finding::code).filter(ProblemCode::preventsPromotion).toList();
    lastFailure += " | " + codes;
    return !codes.isEmpty();
  }

  /** Makes the nodes forget their last switchover, which would delay the next repair. */
  private boolean restartBoth() throws IOException {
    List<Member> both = List.of(cluster.standby(), cluster.primary());
    for (Member member : both) {
      member.stop();
      Files.deleteIfExists(cluster.file(member, "data/regent.switched-over"));
    }
    processes.start();
    return awaitIntact() == Health.INTACT;
  }

  /** Removes what is left of a damage, so that the next one is the only one. */
  private boolean cleanUp(FileDamage damage, Group group, boolean cloned, Member victim)
      throws IOException {
    Path home = processes.folder().resolve(victim.name());
    delete(home.resolve("data.kept"));
    if (cloned && damage.path.startsWith(home.resolve("data"))) {
      return true;
    }
    if (group == Group.SOCKET_AND_MEMORY) {
      return restart(victim);
    }
    // A file with such a name is written page by page, so a part of its damage may remain.
    return damage.undo() || group == Group.WAL || !damage.path.toString().matches(".*/[0-9A-F]+");
  }

  /** Lets the member clone the other one, which is faster than creating a new cluster. */
  private boolean replace(Member member) throws IOException {
    member.stop();
    delete(processes.folder().resolve(member.name()).resolve("data"));
    delete(processes.folder().resolve(member.name()).resolve("data.kept"));
    member.start();
    return awaitIntact() == Health.INTACT;
  }

  static void delete(Path folder) throws IOException {
    if (Files.exists(folder)) {
      try (Stream<Path> tree = Files.walk(folder)) {
        tree.sorted(Comparator.reverseOrder()).forEach(each -> each.toFile().delete());
      }
    }
  }

  private boolean restart(Member member) {
    member.stop();
    member.start();
    return awaitIntact() == Health.INTACT;
  }

  private String copyOf(Member member) {
    return read(processes.folder().resolve(member.name()).resolve("data/regent.copy"))
        .lines()
        .findFirst()
        .orElse("");
  }

  /**
   * Runs the first command in the doctor's finding about this file, and returns whether it helped.
   */
  private boolean followsAdvice(Member victim, Path file) throws IOException, InterruptedException {
    Operator operator = new Operator(processes, victim.name());
    Operator.Outcome doctor = operator.exec("doctor", "--json");
    lastFailure += " | " + (doctor.out() + doctor.err()).replaceAll("\\s+", " ");
    for (JsonNode finding : doctor.json().path("findings")) {
      Matcher command = COMMAND.matcher(finding.path("remedy").asText());
      if (finding.path("problem").asText().contains(file.toFile().getName()) && command.find()) {
        List<String> words = new ArrayList<>(List.of(command.group(1).split(" ", -1)));
        if (words.contains(
            "certificates")) { // Only the operator knows where the authority's key is.
          words.add("--folder=" + processes.folder().resolve("certificates"));
          words.add("--member=%s=127.0.0.1".formatted(victim.name()));
        }
        operator.exec(words.toArray(String[]::new));
        processes.start();
        return awaitIntact() == Health.INTACT;
      }
    }
    return false;
  }

  /** Uses both servers until they work and have every row, or until that is no longer expected. */
  private Health awaitIntact() {
    return awaitIntact(REPAIR_TIMEOUT);
  }

  private Health awaitIntact(Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    long lagEnd = Long.MAX_VALUE;
    while (System.nanoTime() < end && processes.members().stream().allMatch(Member::runs)) {
      if (findings().anyMatch(it -> it.meaning().contains("no repair would help"))) {
        break;
      }
      try {
        Status status = processes.status();
        lastFailure = "the cluster is not redundant";
        Optional<Member> primary = status.primary().filter(status::serves).map(processes::member);
        Optional<Member> standby =
            status.inSync().stream().filter(status::canTakeOver).map(processes::member).findFirst();
        if (primary.isPresent() && standby.isPresent() && status.members().size() == 3) {
          if (!hasAllRows(primary.get())) {
            return Health.ROWS_MISSING;
          }
          write(primary.get());
          if (!hasAllRows(standby.get())) {
            lagEnd = Math.min(lagEnd, System.nanoTime() + LAG_TIMEOUT.toNanos());
            if (System.nanoTime() > lagEnd) {
              return Health.ROWS_MISSING;
            }
          } else {
            checkpoint(primary.get(), standby.get());
            if (isHealthy(processes.status(), status)) {
              return Health.INTACT;
            }
          }
        }
      } catch (SQLException e) {
        lastFailure = String.valueOf(e.getMessage());
      }
      Await.elapse(POLL_INTERVAL);
    }
    return Health.BROKEN;
  }

  private static boolean isHealthy(Status now, Status before) {
    return now.epoch() == before.epoch()
        && now.served()
        && now.inSync().stream().anyMatch(now::canTakeOver)
        && now.members().values().stream()
            .flatMap(row -> row.findings().stream())
            .noneMatch(finding -> finding.code().preventsPromotion());
  }

  /** Reads the table directly and through its index. */
  private boolean hasAllRows(Member member) throws SQLException {
    try (SqlSession client = SqlSession.of(member, processes.passwordFile())) {
      for (String off : List.of("enable_indexscan", "enable_seqscan")) {
        client.run("reset all; set enable_bitmapscan = off; set %s = off".formatted(off));
        String all =
            client.text(
                "select coalesce(string_agg(number::text, ','), '0') from numbers where number > 0 and note <> ''");
        if (!Stream.of(all.split(","))
            .map(Integer::valueOf)
            .collect(Collectors.toSet())
            .containsAll(acknowledged)) {
          lastFailure = member.name() + " lacks rows";
          return false;
        }
      }
      return true;
    }
  }

  private void write(Member primary) throws SQLException {
    try (SqlSession client = SqlSession.of(primary, processes.passwordFile())) {
      client.run("insert into numbers values (%d)".formatted(++lastRow));
      acknowledged.add(lastRow);
    }
  }

  /** Makes both servers write their files. A commit follows, which only the next damage can hit. */
  private void checkpoint(Member primary, Member standby) throws SQLException {
    for (Member member : List.of(primary, standby)) {
      try (SqlSession client = SqlSession.superuser(member, "postgres", processes.passwordFile())) {
        client.run("checkpoint");
      }
      write(primary);
    }
  }

  /** Returns the part of a log after this many characters, or all of it if it has been rotated. */
  private static String after(Path log, int length) {
    String text = read(log);
    return text.substring(length <= text.length() ? length : 0);
  }

  private static String read(Path file) {
    try {
      return Files.readString(file, StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  void keepEvidence() {
    cluster.keepEvidence();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
