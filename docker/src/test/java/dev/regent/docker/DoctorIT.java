package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.regent.testing.Area;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.StreamSupport;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** {@code regent doctor} finds nothing on a healthy cluster, and every fault that is planted. */
@OnContainers
@Order(Order.DEFAULT + 2) // It starts with the shared cluster, and destroys it.
@Area("diagnosis")
final class DoctorIT {
  private static final Path BAD_MACHINE = Path.of("src/test/resources/bad-machine.Dockerfile");
  private static final Duration BUILD = Duration.ofMinutes(5);

  /** Makes one of PostgreSQL's programs report an older version. */
  private static final String OLDER_POSTGRES =
      """
      mkdir older
      ln -s /usr/local/lib/postgresql/bin/* older/
      rm older/postgres
      cat >older/postgres <<'END'
      #!/bin/sh
      [ "$1" != -V ] || { /usr/local/lib/postgresql/bin/postgres -V | sed 's/[.].*/.1/'; exit; }
      exec /usr/local/lib/postgresql/bin/postgres "$@"
      END
      chmod +x older/postgres""";

  /** Reissues a member's certificate with a validity of ten days. */
  static final String SHORT_CERTIFICATE =
      """
      cd /certificates
      short=$(openssl x509 -in "$1"/member.crt -days 10 -CA authority.crt -CAkey authority.key)
      echo "$short" >"$1"/member.crt""";

  /**
   * The table can be deleted only while no nft of the node owns it. A loop has the exit status of
   * its body, and kill fails if that nft has just exited.
   */
  private static final String NO_FENCE =
      "until nft delete table inet regent_5432; do kill $(pidof nft) || true; done";

  private static final Map<String, String> WRONG_SETTINGS =
      Map.of(
          "postgres.binaries", "/var/lib/regent/older",
          "postgres.settings.archive_mode", "on",
          "postgres.settings.archive_command", "false",
          "postgres.settings.max_slot_wal_keep_size", "100TB",
          "replication.confirmations", "2",
          "timing.probe-interval", "400ms",
          "hooks.outage", "http://pager.invalid/");

  private static final List<String> IN_THE_DATABASE =
      List.of(
          "alter role app set synchronous_commit = off",
          "create unlogged table cart as select 1 as n",
          "create role batch login",
          "do $$ begin execute format('alter role batch valid until %L', now() + '5 days'); end $$",
          "select pg_create_physical_replication_slot('forgotten', true)",
          "checkpoint");

  private static final String WAL =
      "select pg_logical_emit_message(false, 'x', repeat('x', 16 << 20))";

  /** This writes enough WAL for the doctor to report the slot. */
  private static final int TIMES = 8;

  /** The planted faults, with the doctor's message for each. */
  private static final Map<String, String> PLANTED =
      Map.ofEntries(
          Map.entry("a wrong clock", "from the clock of the member that runs this command"),
          Map.entry(
              "closed ports", "cannot connect to arbiter (172.28.76.13), port 7355, 7356, 7626"),
          Map.entry("an unknown host name", "the host name pager.invalid cannot be resolved"),
          Map.entry("another firewall program", "removed or changed Regent's firewall rules"),
          Map.entry("too little disk room", "more WAL for a stopped standby"),
          Map.entry("a slow disk", "a small synchronous write takes"),
          Map.entry("an older PostgreSQL", "PostgreSQL's version differs: "),
          Map.entry("programs that differ from the server", "is running, but "),
          Map.entry("settings that do not fit", "replication.confirmations = 2, but"),
          Map.entry("settings that differ", "regent.timing.probe-interval"),
          Map.entry("a role's weaker commits", "synchronous_commit is off for role app"),
          Map.entry("a table without WAL", "app.cart"),
          Map.entry("a slot that holds WAL", "the replication slot forgotten retains"),
          Map.entry("a certificate about to end", "expires in 9 days"),
          Map.entry("a password about to end", "the password of role batch is valid only until"),
          Map.entry("archiving that fails", "archiving fails"),
          Map.entry("an archive with gaps", "the WAL archive will have a gap after a failover"),
          Map.entry("an archive without a backup", "there is no backup"),
          Map.entry("no standby that can take over", "no standby is in sync"),
          Map.entry("a standby far behind", "is not in sync"));

  @Test
  void findsEachFaultAndNothingOnAHealthyCluster(ContainerCluster cluster)
      throws JsonProcessingException {
    cluster.fresh(REMOTE_APPLY); // Earlier tests leave findings, such as a lost slot.
    cluster.exec(Member.ARBITER, "regent", "switchover"); // A switchover must leave no findings.
    cluster.awaitRedundant();
    assertThat(findings(doctor(cluster, Member.ARBITER), 0)).isEmpty();

    Member primary = cluster.primary().partner();
    plant(cluster, primary, primary.partner());
    List<JsonNode> findings = findings(doctor(cluster, primary), 1);
    cluster.preventReuse();

    SoftAssertions.assertSoftly(
        softly ->
            PLANTED.forEach(
                (fault, words) ->
                    softly
                        .assertThat(findings)
                        .as(fault)
                        .anyMatch(each -> each.path("problem").asText().contains(words))));
    assertThat(codesOf(Member.ARBITER, findings)).contains("CLOCK_SKEW", "DISK_SLOW");
    assertThat(codesOf(primary.partner(), findings))
        .contains("PORT_UNREACHABLE", "CERTIFICATE_EXPIRING", "STANDBY_NOT_IN_SYNC");
    assertThat(codesOf(primary, findings))
        .contains(
            "HOST_NOT_RESOLVED",
            "FENCE_RULES_CHANGED",
            "NO_SPACE_FOR_WAL",
            "POSTGRES_VERSIONS_DIFFER",
            "POSTGRES_OUTDATED",
            "TOO_MANY_CONFIRMATIONS",
            "SETTINGS_DIFFER",
            "SYNCHRONOUS_COMMIT_OVERRIDDEN",
            "UNLOGGED_TABLES",
            "SLOT_RETAINS_WAL",
            "PASSWORD_EXPIRING",
            "ARCHIVING_FAILED",
            "ARCHIVE_GAP_POSSIBLE",
            "BACKUP_OVERDUE");
    assertThat(findings)
        // The status reports the cut link only after some seconds.
        .filteredOn(each -> !each.path("code").asText().equals("LINK_BROKEN"))
        // The ports are reported from both sides, and the settings in two ways.
        .hasSize(PLANTED.size() + 2)
        .noneMatch(each -> each.path("remedy").asText().isBlank());
  }

  private static List<String> codesOf(Member member, List<JsonNode> findings) {
    return findings.stream()
        .filter(each -> each.path("members").toString().contains("\"%s\"".formatted(member)))
        .map(each -> each.path("code").asText())
        .toList();
  }

  private static void plant(ContainerCluster cluster, Member primary, Member standby) {
    cluster.exec(primary, "sh", "-ec", OLDER_POSTGRES);
    cluster.renew(primary, WRONG_SETTINGS);
    cluster.exec(standby, "regent", "switchover", "--to", primary.service());
    cluster.awaitRedundant();
    IN_THE_DATABASE.forEach(each -> cluster.sql(primary, each));
    for (int i = 0; i < TIMES; i++) {
      cluster.sql(primary, WAL);
    }

    String badMachine = Compose.PROJECT + "-bad-machine";
    Program.build(BUILD, BAD_MACHINE, badMachine, "--build-arg=image=" + cluster.image());
    cluster.renew(Member.ARBITER, badMachine);
    cluster
        .oneOff()
        .run("certificates", "sh", "-ec", SHORT_CERTIFICATE, "sh", standby.service())
        .orFail();

    cluster.sql(standby, "select pg_wal_replay_pause()");
    cluster.sql(primary, "create table more as select generate_series(1, 1000)");
    cluster.await("the standby is dropped", now -> now.inSync().isEmpty());
    cluster.network().cut(standby, Member.ARBITER);
    Instant begin = Instant.now();
    cluster.exec(primary, "sh", "-c", NO_FENCE);
    cluster.awaitLogLine(primary, begin, "the fence was missing");
  }

  private static Program.Result doctor(ContainerCluster cluster, Member by) {
    return cluster.tryExec(by, "regent", "doctor", "--json");
  }

  private static List<JsonNode> findings(Program.Result result, int status)
      throws JsonProcessingException {
    assertThat(result.status()).as("%s", result).isEqualTo(status);
    return StreamSupport.stream(
            new ObjectMapper().readTree(result.output()).path("findings").spliterator(), false)
        .toList();
  }
}
