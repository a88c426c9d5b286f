package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Types the commands of the page "I deleted data by mistake", and uses the other targets. */
@OnPlayground(started = false, fresh = true)
@Area("backup")
final class DeletedDataIT {
  private static final Logger LOG = LoggerFactory.getLogger(DeletedDataIT.class);

  private static final String SECOND = "--repository=second";
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from sale";

  @Test
  void thePageLeadsFromEachMistakeToTheRecoveredRows(ProcessCluster cluster) throws Exception {
    List<String> page =
        all(
            "(?ms)^ *```sh\\n(.*?)^ *```",
            Files.readString(Path.of("../docs/backup/deleted-data.md")));
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Member standby = cluster.standby();
    archived.sql("create table sale (id int primary key generated always as identity, price int)");
    archived.sql("insert into sale (price) values (10), (20), (30)");
    archived.sql("delete from sale");
    archived.sql("insert into sale (price) values (40)");

    String lsn = first("deleted 3 rows of sale +(--lsn \\S+)", type(archived, page.get(0)));
    String kept = type(archived, page.get(3).replaceFirst("--lsn \\S+", lsn));
    assertThat(kept)
        .containsSubsequence("The last commit that will be restored", "Restoring backup");
    type(archived, page.get(4).replace("DIRECTORY", first("psql'? -h '?([^' ]+)", kept)));
    type(archived, page.get(5));
    type(archived, page.get(6));
    assertThat(archived.query(ROWS)).isEqualTo("1,2,3,4");

    archived.sql("drop table sale");
    lsn = first("dropped sale +(--lsn \\S+)", type(archived, page.get(0)));
    assertThat(type(archived, page.get(1).replaceFirst("--lsn \\S+", lsn)))
        .doesNotContain("all databases");
    type(archived, page.get(2));
    assertThat(archived.query(ROWS)).isEqualTo("1,2,3,4");

    Path names = archived.file(standby, "data.backup/names");
    cluster.await("the standby has stored the names of tables", now -> Files.exists(names));

    archived.sql("truncate sale");
    JsonNode truncation =
        archived.succeed(standby, "backup", "find", "--json").json().at("/events/2");
    assertThat(truncation.path("kind").asText()).isEqualTo("truncate-or-rewrite");
    Outcome wrong = archived.run(standby, "restore", "--restore-point=none", "--yes");
    assertThat(wrong.err()).contains("no restore point").doesNotContain("Restoring");
    String target = "--before-xid=" + truncation.path("xid");
    assertThat(archived.run(standby, "restore", target, "--json").err()).contains("not confirmed");
    assertThat(archived.succeed(standby, "restore", target, "--yes").err())
        .as("the first command's work is reused")
        .doesNotContain("Replaying");
    assertThat(archived.query(ROWS)).isEqualTo("1,2,3,4");

    archived.awaitBackups(2);
    archived.sql("update sale set price = 0");
    archived.succeed(standby, "backup", "find");
    archived.processes.dataMembers().forEach(cluster::kill);
    Outcome alone = archived.succeed(standby, "backup", "find", "--table=public.sale");
    assertThat(alone.out()).contains("updated 4 rows of sale");
    assertThat(alone.err()).contains("The newest WAL may be missing");
  }

  @Test
  void newMachinesFindAMistakeInTheSecondRepositoryAndRestoreToIt(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster lost = ArchivedCluster.start(cluster);
    Path first = lost.processes.folder().resolve("repository");
    Path second = first.resolveSibling("second");
    lost.processes.plan().account().makeFolder(second);
    lost.configure(
        "regent.backup.second { repository = \"%s\", verify-interval = off }".formatted(second));
    Member member = cluster.standby();
    lost.succeed(cluster.primary(), "reload");
    new Await(Duration.ofSeconds(2))
        .until(
            Duration.ofMinutes(3), () -> lost.run(member, "backup", "find", SECOND).status() == 0);
    lost.sql("create table sale as select generate_series(1, 3) as id");
    lost.sql("delete from sale where id > 1");
    String mistake = "deleted 2 rows of sale +--lsn (\\S+)";
    String lsn = first(mistake, lost.succeed(member, "backup", "find", SECOND).out());
    lost.processes.members().forEach(Member::kill);
    Files.move(first, first.resolveSibling("lost"));

    try (ProcessCluster replacement =
        ProcessCluster.open(getClass().getAnnotation(OnPlayground.class))) {
      ArchivedCluster restored = new ArchivedCluster(replacement);
      lost.processes.plan().account().makeFolder(first);
      restored.configure(
          "regent.backup { repository = \"%s\", second.repository = \"%s\", stanza = \"%s\", port = 0 }"
              .formatted(first, second, second.resolve("backup").toFile().list()[0]));
      restored.configure("regent.backup { verify-interval = off, second.verify-interval = off }");
      Member founder = restored.processes.dataMembers().getFirst();
      JsonNode event =
          restored.succeed(founder, "backup", "find", SECOND, "--json").json().at("/events/0");
      assertThat(event.path("lsn").asText()).isEqualTo(lsn);
      assertThat(restored.run(founder, "restore", SECOND, "--lsn=FF/0", "--yes").err())
          .contains("cannot be restored")
          .doesNotContain("Restoring");
      assertThat(
              restored
                  .succeed(founder, "restore", SECOND, "--before-xid=" + event.path("xid"), "--yes")
                  .err())
          .contains("The target is --lsn " + lsn);
      restored.processes.start();
      assertThat(restored.query(ROWS)).isEqualTo("1,2,3");
    }
  }

  /** Runs shell commands with Regent on the standby and psql on the primary. Returns all output. */
  private static String type(ArchivedCluster archived, String commands) throws Exception {
    var processes = archived.processes;
    String member = archived.cluster.standby().name();
    String program =
        processes
            .installation()
            .program("node", List.of("-Dconfig.file=" + processes.configuration(member)))
            .stream()
            .collect(Collectors.joining("' '", "'", "'"));
    // A socket directory selects the restored copy instead of the primary.
    String functions =
        """
      cd %s
      regent() { REGENT_MEMBER=%s %s "$@"; }
      sudo() {
        shift 3
        test "$1" = -h || export PGHOST=127.0.0.1 PGPORT=%s PGUSER=postgres PGPASSWORD=$(cat %s)
        %s "$@"
      }
      """
            .formatted(
                processes.folder().resolve(member),
                member,
                program,
                first(":(\\d+)$", archived.cluster.primary().postgresAddress()),
                processes.passwordFile().resolveSibling("superuser"),
                processes.plan().postgres().folder().resolve("psql"));
    long start = System.nanoTime();
    Process shell =
        new ProcessBuilder(
                processes.plan().account().command(List.of("bash", "-ec", functions + commands)))
            .redirectErrorStream(true)
            .start();
    String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    LOG.info(
        "{} ms: {}\n{}",
        TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - start),
        commands.strip(),
        output);
    assertThat(shell.waitFor()).as("%s%s", commands, output).isZero();
    return output;
  }

  private static List<String> all(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }

  private static String first(String regex, String text) {
    assertThat(text).containsPattern(regex);
    return all(regex, text).getFirst();
  }
}
