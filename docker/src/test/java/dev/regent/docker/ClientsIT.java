package dev.regent.docker;

import static dev.regent.docker.CommitLevel.REMOTE_APPLY;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.Timed;
import dev.regent.testing.cluster.TestCluster;
import java.io.IOException;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

/**
 * Measures how soon third-party clients find the new primary with the URLs of {@code regent url}.
 */
@OnContainers
@Area("clients")
final class ClientsIT {
  private static final List<String> CLIENTS = List.of("pgjdbc", "HikariCP", "libpq");
  private static final Duration PAUSE = Duration.ofMillis(5);

  /** On an idle machine it takes less than a tenth of this. */
  private static final Duration LIMIT = Duration.ofSeconds(1);

  private static final String TABLE =
      """
      create table written (
        client text,
        server inet default inet_server_addr(),
        at timestamptz default clock_timestamp())""";

  private static final String PSQL =
      """
      while :; do
        yes "insert into written values ('libpq'); select pg_sleep(0.005);" |
          psql -XAtq -v ON_ERROR_STOP=1 "$URL" >/dev/null 2>&1
        sleep 0.02
      done""";

  @Test
  @Timed
  void everyClientWritesAgainAfterTheNewPrimaryAdmitsClients(ContainerCluster cluster)
      throws IOException {
    cluster.redundant(REMOTE_APPLY);
    Member old = cluster.primary();
    Member next = old.partner();
    cluster.exec(old, ContainerCluster.psql(TABLE, "grant insert on written to app"));
    JsonNode url =
        new ObjectMapper()
            .readTree(
                cluster
                    .exec(Member.ARBITER, "regent", "url", "--json", "--hosts", "published")
                    .output());
    String password = cluster.exec(old, "cat", "/run/regent/secrets/app").output().strip();
    PatientDataSource source = new PatientDataSource();
    source.setUrl(url.path("jdbc").asText());
    source.setUser("app");
    source.setPassword(password);
    HikariConfig pool = new HikariConfig();
    pool.setDataSource(source);
    pool.setMaximumPoolSize(2);
    String psql = psql(cluster.image(), url.path("libpq").asText(), password);
    try (HikariDataSource pooled = new HikariDataSource(pool)) {
      List<Thread> writers = List.of(write("pgjdbc", source), write("HikariCP", pooled));
      awaitAll(cluster, old);

      Instant begin = Instant.now();
      cluster.kill(old);
      Instant opened = cluster.awaitLogLine(next, begin, "accepting client connections");
      awaitAll(cluster, next);
      writers.forEach(Thread::interrupt);
      for (String client : CLIENTS) {
        Output.measured(
            client + ": first write after the new primary opened",
            Duration.between(opened, firstWrite(cluster, next, client)),
            LIMIT);
      }
    } finally {
      Program.docker("rm", "--force", psql);
    }
    cluster.sql(next, "drop table written");
    cluster.start(old);
    cluster.awaitRedundant();
  }

  /** Writes a row every few milliseconds, and reconnects whenever the session is lost. */
  private static Thread write(String client, DataSource source) {
    return Thread.startVirtualThread(
        () -> {
          while (!Thread.currentThread().isInterrupted()) {
            try (Connection session = source.getConnection();
                PreparedStatement insert =
                    session.prepareStatement("insert into written values (?)")) {
              insert.setString(1, client);
              while (true) {
                insert.executeUpdate();
                Thread.sleep(PAUSE);
              }
            } catch (SQLException e) {
              // The next session goes to the new primary.
            } catch (InterruptedException e) {
              return;
            }
          }
        });
  }

  /** Writes with psql, in a container on this host's network. */
  private static String psql(String image, String url, String password) {
    return Program.docker(
        "run",
        "--detach",
        "--network=host",
        "--env=URL=" + url,
        "--env=PGPASSWORD=" + password,
        "--entrypoint=sh",
        image,
        "-c",
        PSQL);
  }

  private static void awaitAll(ContainerCluster cluster, Member primary) {
    String question =
        "select count(distinct client) = %d from written where host(server) = '%s'"
            .formatted(CLIENTS.size(), primary.address());
    new Await()
        .until(
            "all clients write to " + primary,
            TestCluster.TIMEOUT,
            () -> cluster.sql(primary, question).equals("t"));
  }

  private static Instant firstWrite(ContainerCluster cluster, Member primary, String client) {
    String question =
        "select floor(1000 * extract(epoch from min(at))) from written where host(server) = '%s' and client = '%s'"
            .formatted(primary.address(), client);
    return Instant.ofEpochMilli(Long.parseLong(cluster.sql(primary, question)));
  }
}
