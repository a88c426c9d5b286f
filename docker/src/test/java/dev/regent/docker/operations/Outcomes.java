package dev.regent.docker.operations;

import static dev.regent.docker.operations.Deployment.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.docker.Client;
import dev.regent.docker.Member;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.BitSet;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** What must be true after every step. Only the check of the doctor relies on Regent's opinion. */
final class Outcomes {
  private static final String LEDGER = "select count(*), sum(id) from ledger where id <= ";
  private static final String STOCK = "select count(*), sum(hashtext(stock::text)) from stock";
  private static final String USAGE =
      """
      node=/proc/$(pidof java | tr ' ' '\\n' | sort -n | head -1)
      echo processes $(ls -d /proc/[0-9]* | wc -l)
      echo suspended $(grep -ls '^State:.[TZ]' /proc/[0-9]*/status | wc -l)
      echo threads $(ls $node/task | wc -l)
      echo files $(ls $node/fd | wc -l)
      awk '/^RssAnon/ { print "memoryMB", int($2 / 1024) }' $node/status
      echo walMB $(du -sm data/pg_wal/ 2>/dev/null || echo 0)
      echo directories $(find . -type d -name global | wc -l)""";

  private final Operator operator;
  private final Deployment deployment;
  private int lastId;

  Outcomes(Operator operator) {
    this.operator = operator;
    this.deployment = operator.deployment;
  }

  /** Returns the checks by name, in the order in which they must run. */
  Map<String, Runnable> checks() {
    Map<String, Runnable> checks = new LinkedHashMap<>();
    checks.put("ledger", this::verifyRows);
    checks.put("doctor", new Doctor(operator)::awaitSilence);
    checks.put("replication", this::awaitReplication);
    checks.put("copies", () -> eventually(this::compareCopies));
    checks.put("subscriber", () -> eventually(this::compareSubscriber));
    checks.put("logins", () -> eventually(this::logIn));
    checks.put("report", () -> deployment.application.awaitReport(lastId));
    checks.put("resources", () -> eventually(this::limitResources));
    checks.put("vacuum", () -> eventually(this::vacuum));
    checks.put("moment", this::recordMoment);
    return checks;
  }

  private Deployment.Moment verifyRows() {
    Application.Write write = deployment.application.awaitWrite();
    assertThat(write.system()).as("the database system").isEqualTo(deployment.system);
    return deployment.application.betweenWrites(
        () -> {
          lastId = deployment.ledger.lastId();
          BitSet rows =
              Ledger.parse(
                  deployment.sql(
                      write.member(),
                      "table ledger",
                      "insert into churn values (1); delete from churn"));
          assertThat(deployment.ledger.check(deployment.system, rows)).isEmpty();
          return new Deployment.Moment(Instant.now().truncatedTo(ChronoUnit.MICROS), rows);
        });
  }

  private void recordMoment() {
    Deployment.Moment moment = verifyRows();
    if (!deployment.runsFormerRelease) {
      deployment.moments.add(moment);
    }
  }

  void awaitReplication() {
    String query =
        """
        select count(*), count(*) filter (where sync_state <> 'async') from pg_stat_replication
        where state = 'streaming' and usename = 'replicator'""";
    eventually(
        () ->
            assertThat(deployment.sql(deployment.primary(), query))
                .as("streaming and synchronous standbys")
                .isEqualTo(
                    "%d|%d",
                    deployment.dataMembers().size() - 1, deployment.localMembers().size() - 1));
    operator.cluster.await(
        "the standbys are recorded as in sync",
        now -> now.inSync().size() == deployment.localMembers().size() - 1);
  }

  private void compareCopies() {
    Set<String> contents = new HashSet<>();
    for (Member member : deployment.dataMembers()) {
      contents.add(deployment.sql(member, LEDGER + lastId, STOCK));
      deployment.exec(
          member,
          "pg_amcheck",
          Deployment.SOCKET,
          "-Upostgres",
          "--schema=public",
          "--heapallindexed",
          "app");
      if (!deployment.parameters.isEmpty()) {
        String[] queries =
            deployment.parameters.keySet().stream().map("show "::concat).toArray(String[]::new);
        assertThat(deployment.sql(member, queries).lines())
            .as("%s on %s", deployment.parameters.keySet(), member)
            .containsExactlyElementsOf(deployment.parameters.values());
      }
    }
    assertThat(contents).as("the contents of the data members").hasSize(1);
  }

  private void compareSubscriber() {
    assertThat(deployment.subscriber.sql(LEDGER + lastId))
        .as("the subscriber's rows")
        .isEqualTo(deployment.sql(deployment.primary(), LEDGER + lastId));
    for (Member member : deployment.localMembers()) {
      assertThat(
              deployment.sql(
                  member,
                  "select slot_name from pg_replication_slots where failover and not temporary and invalidation_reason is null"))
          .as("the failover slots of %s", member)
          .isEqualTo("cdc");
    }
  }

  private void logIn() {
    Member primary = deployment.primary();
    deployment.localMembers().forEach(each -> logIn(each.postgresPort(), each != primary));
    logIn(Application.POOLER_PORT, false);
    logIn(Application.PROXY_PORT, false);
    logIn(Application.READ_PORT, true);
  }

  private void logIn(int port, boolean isStandby) {
    Duration timeout = Duration.ofSeconds(5);
    try (Client current = new Client(port, deployment.application::password, timeout);
        Client former = new Client(port, () -> deployment.formerPassword, timeout)) {
      assertThat(current.answer("select pg_is_in_recovery() from total"))
          .as("the current password on port %d", port)
          .contains(isStandby ? "t" : "f");
      assertThat(former.answer("select 1")).as("the former password on port %d", port).isEmpty();
    }
  }

  /** Removes the row that {@link #verifyRows} has deleted. */
  private void vacuum() {
    assertThat(
            deployment
                .exec(deployment.primary(), Deployment.psql("app", "vacuum verbose churn"))
                .errors())
        .contains(" 0 are dead but not yet removable");
  }

  private void limitResources() {
    Map<String, Integer> limits =
        Map.of(
            "processes",
            50,
            "suspended",
            0,
            "threads",
            100,
            "files",
            300,
            "memoryMB",
            400,
            "walMB",
            500,
            "directories",
            deployment.rollback.isPresent() ? 2 : 1);
    for (Member member : deployment.members()) {
      for (String line : deployment.exec(member, "sh", "-c", USAGE).output().lines().toList()) {
        String[] words = line.split(" ", -1);
        assertThat(Integer.parseInt(words[1]))
            .as("%s on %s", words[0], member)
            .isLessThanOrEqualTo(limits.getOrDefault(words[0], -1));
      }
    }
    for (Member member : deployment.dataMembers()) {
      assertThat(deployment.sql(member, "select slot_name from pg_replication_slots").lines())
          .as("the slots of %s: the other members, the archive, rewinds and the subscriber", member)
          .hasSizeLessThanOrEqualTo(deployment.dataMembers().size() + 2);
    }
  }
}
