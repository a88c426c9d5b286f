package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.regent.playground.Operator.Outcome;
import dev.regent.playground.cluster.Member;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * Follows the manual through an outage and the loss of a repository, and a staging cluster's
 * refresh.
 */
@OnPlayground(started = false, fresh = true)
@Area("backup")
final class RepositoryCommandsIT {
  private static final String ROWS = "select string_agg(id::text, ',' order by id) from sale";

  @Test
  void aStandbyTakesTheBackupAfterDiscardedWalAndALostRepositoryNeedsACommand(
      ProcessCluster cluster) throws Exception {
    cluster.configure("regent.backup.options.archive-push-queue-max = 12MiB");
    ArchivedCluster archived = ArchivedCluster.start(cluster);
    Member standby = cluster.standby();
    Member primary = cluster.primary();
    assertThat(archived.run(standby, "config", "set", "backup.full-interval", "7").err())
        .contains("milliseconds");
    Path repository = archived.processes.folder().resolve("repository");
    Path hidden = repository.resolveSibling("unmounted");

    Files.move(repository, hidden);
    archived.processes.plan().account().makeFolder(repository);
    try (SqlSession client =
        SqlSession.superuser(primary, "app", archived.processes.passwordFile())) {
      for (int i = 0; i < 6; i++) {
        client.run("select pg_create_restore_point('filler'), pg_switch_wal()");
      }
    }
    awaitLog(cluster, primary, "has lost this cluster's stanza", 1);
    cluster.awaitFirstProblem(ProblemCode.BACKUP_REPOSITORY_UNAVAILABLE, primary);
    archived.succeed(standby, "config", "set", "idle_session_timeout", "500ms");
    archived.succeed(standby, "config", "set", "default_transaction_isolation", "serializable");
    int backups = count(standby, "is complete (");
    Files.delete(repository);
    Files.move(hidden, repository);
    cluster.awaitFirstProblem(ProblemCode.BACKUP_NOT_RESTORABLE, primary);
    awaitLog(cluster, standby, "is complete (", backups + 1);
    assertThat(count(primary, "WAL after it was discarded or lost")).isPositive();
    archived.succeed(standby, "backup", "--type=diff");
    archived.succeed(standby, "backup", "verify");
    assertThat(archived.succeed(primary, "backup", "list").out()).contains("restored in", "Gap");

    Files.move(repository, hidden);
    archived.processes.plan().account().makeFolder(repository);
    assertThat(archived.run(standby, "backup").err()).contains("has no stanza");
    archived.succeed(standby, "backup", "init");
    archived.awaitBackups(1);
  }

  @Test
  void aStagingClusterIsCreatedAndRefreshedWithoutWritingToTheRepository(ProcessCluster cluster)
      throws Exception {
    ArchivedCluster production = ArchivedCluster.start(cluster);
    Member primary = cluster.primary();
    production.sql("create table sale as select 1 as id");
    assertThat(production.succeed(primary, "restore", "--latest", "--database=app").out())
        .contains("\n1\n");
    Path repository = production.processes.folder().resolve("repository");

    try (ProcessCluster staging =
        ProcessCluster.open(getClass().getAnnotation(OnPlayground.class))) {
      staging.configure(
          """
          regent.backup { repository = "%s", stanza = "%s", read-only = true }"""
              .formatted(repository, stanzas(repository).getFirst()));
      Operator operator =
          new Operator(staging.processes(), staging.processes().dataMembers().getFirst().name());
      succeed(operator, "restore", "--latest", "--yes");
      staging.processes().start();
      assertThat(rows(staging)).isEqualTo("1");

      production.sql("insert into sale values (2)");
      production.succeed(primary, "backup", "--type=diff");
      JsonNode list = production.succeed(primary, "backup", "list", "--json").json();
      String systems = Files.readString(info(repository));
      assertThat(succeed(operator, "restore", "--latest", "--yes").err())
          .doesNotContain("takes over");
      succeed(operator, "restore", "--finish");
      assertThat(rows(staging)).isEqualTo("1,2");

      assertThat(operator.exec("backup").err()).contains("only reads the repository");
      assertThat(succeed(operator, "status").out()).doesNotContain("BACKUP_", "ARCHIV");
      assertThat(info(repository)).hasContent(systems);
      String first = list.at("/backups/0/stop").asText();
      assertThat(succeed(operator, "restore", "--time=" + first, "--database=app").out())
          .doesNotContain("sale");
    }
  }

  private static List<String> stanzas(Path repository) {
    return List.of(repository.resolve("backup").toFile().list());
  }

  private static Path info(Path repository) {
    return repository
        .resolve("backup")
        .resolve(stanzas(repository).getFirst())
        .resolve("backup.info");
  }

  private static String rows(ProcessCluster cluster) throws Exception {
    try (SqlSession client = SqlSession.of(cluster.primary(), cluster.processes().passwordFile())) {
      return client.text(ROWS);
    }
  }

  private static Outcome succeed(Operator operator, String... words) throws Exception {
    Outcome outcome = operator.exec(words);
    assertThat(outcome.status()).as("%s", outcome).isZero();
    return outcome;
  }

  private static void awaitLog(ProcessCluster cluster, Member member, String text, int times) {
    cluster.await("%s logs %s".formatted(member.name(), text), now -> count(member, text) >= times);
  }

  private static int count(Member member, String text) {
    try (Stream<String> lines = Files.lines(member.log())) {
      return (int) lines.filter(line -> line.contains(text)).count();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
