package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.playground.cluster.Member;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.status.ProblemCode;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * S20: a role without privileges writes every text that the node matches to the logs and process
 * titles of both servers, while it creates and drops objects. {@code forgery.seconds} sets for how
 * long.
 */
@OnPlayground(patient = true)
@Area("diagnosis")
final class ForgedDamageIT {
  private static final Duration DURATION = Duration.ofSeconds(Long.getLong("forgery.seconds", 30));
  private static final int SESSIONS_PER_SERVER = 3;

  /** Keeps two cores from being so busy that the primary loses its lease. */
  private static final Duration PAUSE = Duration.ofMillis(40);

  /** The messages that the node has matched in the past, and the titles that it watches. */
  private static final List<String> OTHER_TEXTS =
      List.of(
          "file \"pg_xact/0000\" doesn't exist, reading as zeroes",
          "x: startup recovering FFFFFFFF000000FF000000FF",
          "x: walreceiver streaming FF/0",
          "x: checkpointer");

  private static final List<String> PREFIXES =
      List.of(
          "startup LOG",
          "startup PANIC",
          "walreceiver FATAL",
          "postmaster LOG",
          "checkpointer ERROR");

  private static final String NAMES =
      """
      select string_agg(name, ',') from (
        select unnest(array[relname::text, pg_relation_filepath(oid)]) name from pg_class
         where relname ~ '^(forged|pg_class)') names""";

  private final AtomicLong texts = new AtomicLong();

  @Test
  void s20NoTextOfAClientCausesARestartACloneOrANewEpoch(ProcessCluster cluster) throws Exception {
    List<String> patterns = new ArrayList<>(MatchedTexts.patterns());
    assertThat(patterns)
        .anyMatch(it -> it.contains("invalid pages among"))
        .anyMatch(it -> it.contains("walsender"));
    patterns.addAll(OTHER_TEXTS);
    Member primary = cluster.primary();
    Member standby = cluster.standby();
    List<String> before = identity(cluster, primary, standby);
    // Its files have zeros until the next checkpoint.
    cluster.sql(primary, "create database other");

    long end = System.nanoTime() + DURATION.toNanos();
    List<Future<?>> sessions = new ArrayList<>();
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      for (int i = 0; i < 2 * SESSIONS_PER_SERVER; i++) {
        int number = i;
        Member server = i % 2 == 0 ? primary : standby;
        sessions.add(threads.submit(() -> forge(cluster, server, patterns, number, end)));
      }
      while (!sessions.stream().allMatch(Future::isDone)) {
        assertThat(cluster.status().members().values())
            .flatExtracting(MemberRow::findings)
            .extracting(Finding::code)
            .doesNotContain(ProblemCode.POSTGRES_DAMAGED, ProblemCode.DATA_CORRUPTED);
        Await.elapse(Duration.ofMillis(500));
      }
    }
    for (Future<?> session : sessions) {
      session.get();
    }

    System.out.printf(
        "%d texts from %d patterns in %d s%n", texts.get(), patterns.size(), DURATION.toSeconds());
    assertThat(identity(cluster, primary, standby)).isEqualTo(before);
    for (Member member : List.of(primary, standby)) {
      assertThat(Stream.of("data/regent.lost", "data/regent.missing", "data.kept"))
          .noneMatch(name -> Files.exists(cluster.file(member, name)));
    }
  }

  /** Returns what a new epoch, a restart or a clone would change. */
  private static List<String> identity(ProcessCluster cluster, Member... members)
      throws SQLException {
    List<String> all = new ArrayList<>(List.of("epoch " + cluster.awaitRedundant().epoch()));
    for (Member member : members) {
      try (SqlSession client = SqlSession.of(member, cluster.processes().passwordFile())) {
        all.add(client.text("select pg_postmaster_start_time()"));
      }
    }
    return all;
  }

  /** Each session goes through all patterns at least once, however slow the machine is. */
  private boolean forge(
      ProcessCluster cluster, Member server, List<String> patterns, int number, long end)
      throws SQLException {
    Random random = new Random(number);
    do {
      for (int from = 0; from < patterns.size(); from += 20) {
        try (SqlSession client = SqlSession.of(server, cluster.processes().passwordFile())) {
          attempt(
              client,
              "drop table if exists forged%d; create table forged%1$d (id serial primary key)"
                  .formatted(number));
          List<String> names = List.of(client.text(NAMES).split(",", -1));
          String text = "";
          for (String pattern : patterns.subList(from, Math.min(from + 20, patterns.size()))) {
            // A pattern with many alternatives needs more draws.
            for (int draw = 0; draw <= pattern.length() / 20; draw++) {
              text = MatchedTexts.draw(pattern, random, names);
              write(client, text, random);
            }
          }
          for (String other : OTHER_TEXTS) {
            write(client, other, random);
          }
          attempt(client, "set exit_on_error = on; " + raise("exception", quoted(text)));
          logIn(server, text, OTHER_TEXTS.get(random.nextInt(OTHER_TEXTS.size())));
        } catch (SQLException e) {
          if (!"40001".equals(e.getSQLState())) { // Replay may cancel a query on the standby.
            throw e;
          }
        }
      }
    } while (System.nanoTime() < end);
    return true;
  }

  private void write(SqlSession client, String text, Random random) {
    String line = "\n[1] %s:  %s".formatted(PREFIXES.get(random.nextInt(PREFIXES.size())), text);
    attempt(
        client,
        "set application_name = %s; %s".formatted(quoted(text), raise("exception", quoted(text))));
    // Concurrent writes split a long message, so that one of its lines looks like the server's own.
    if (random.nextInt(10) == 0) {
      attempt(
          client,
          raise(
              "log",
              "repeat('x', %d) || repeat(%s, %d)"
                  .formatted(random.nextInt(80), quoted(line), 80_000 / line.length())));
      Await.elapse(PAUSE);
    }
    texts.incrementAndGet();
  }

  private static String raise(String level, String expression) {
    return "do $do$ begin raise %s '%%', %s; end $do$".formatted(level, expression);
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "''") + "'";
  }

  private static void attempt(SqlSession client, String sql) {
    try {
      client.run(sql);
    } catch (SQLException expected) {
      // The error is the purpose, and a standby rejects the statements that write.
    }
  }

  /** The names are in the title of the server process until the login fails. */
  private static void logIn(Member server, String role, String database) {
    String encoded = URLEncoder.encode(database, StandardCharsets.UTF_8);
    assertThatThrownBy(() -> SqlSession.of(server, encoded, role + "?", "wrong").close())
        .isInstanceOf(SQLException.class);
  }
}
