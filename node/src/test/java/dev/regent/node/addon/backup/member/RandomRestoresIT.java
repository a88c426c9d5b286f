package dev.regent.node.addon.backup.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.repository.DatabaseHost;
import dev.regent.node.addon.backup.rollback.Dialog;
import dev.regent.node.addon.backup.rollback.NewClusterRestore;
import dev.regent.node.addon.backup.rollback.RestoreRequest;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs a random workload with failovers and repository outages, dumps the cluster at random
 * moments, and compares a restore to each moment with its dump. {@code -Drestores.seeds=1,2}
 * chooses the seeds.
 */
@NeedsPostgres
@Area("random-faults")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class RandomRestoresIT {
  private static final int MOMENTS = Integer.getInteger("restores.moments", 10);

  /** Matches the lines that differ between two dumps of the same data. */
  private static final Pattern INCIDENTAL =
      Pattern.compile(
          "|--.*|\\\\(un)?restrict .*|SET (?!default_tablespace).*|SELECT pg_catalog.set_config.*"
              + "|ALTER ROLE regent SET .*");

  private static final Dialog YES =
      new Dialog() {
        @Override
        public void tell(String sentence) {}

        @Override
        public boolean confirm(String question) {
          return true;
        }
      };

  @TempDir Path folder;

  /** The contents of the cluster at one time. */
  private record Moment(Instant time, List<String> dump, List<String> databases, String prepared) {}

  static LongStream seeds() {
    return Stream.of(System.getProperty("restores.seeds", "1,2,3,4,5,6").split(","))
        .mapToLong(Long::parseLong);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void everyRestoreEqualsItsDumpOrIsRefusedForAReportedReason(long seed) throws Exception {
    Random random = new Random(seed);
    try (RandomWorkload workload = new RandomWorkload(folder, random, seed)) {
      List<Moment> moments = new ArrayList<>();
      while (moments.size() < MOMENTS) {
        workload.step();
        List<String> dump = dumpAll(workload.primary());
        String prepared = prepared(workload.primary());
        List<String> databases = workload.databases();
        moments.add(new Moment(workload.markMoment(), dump, databases, prepared));
      }
      workload.finish();

      Map<String, Integer> outcomes = new TreeMap<>();
      for (Moment moment : moments) {
        String label = "seed %d, %s, after %s".formatted(seed, moment.time(), workload.log);
        if (workload.primary().repository.catalog().canRestore(moment.time())) {
          compareCluster(moment, label);
          outcomes.merge("clusters", 1, Integer::sum);
          compareParts(workload.primary(), moment, random, label)
              .forEach(kind -> outcomes.merge(kind, 1, Integer::sum));
        } else {
          assertThat(workload.isInReportedGap(moment.time())).as(label).isTrue();
          assertThatThrownBy(() -> workload.primary().dump(moment.time(), "app"))
              .hasMessageContaining("gap");
          outcomes.merge("refused", 1, Integer::sum);
        }
      }
      assertThat(outcomes).containsKey("clusters");
      System.out.printf("seed %d: %s after %s%n", seed, outcomes, workload.counts());
    }
  }

  /** Restores a database and one of its tables, and returns the kinds of restore. */
  private List<String> compareParts(BackedUp on, Moment moment, Random random, String label)
      throws Exception {
    // The newest database is the one that is dropped or moved next.
    String database = random.nextInt(3) == 0 ? "app" : moment.databases().getLast();
    List<String> ofDatabase =
        moment.dump().stream()
            .dropWhile(line -> !line.equals("\\connect " + database))
            .skip(1)
            .takeWhile(line -> !line.matches("CREATE DATABASE .*|\\\\connect .*"))
            .toList();
    List<String> copies = ofDatabase.stream().filter(line -> line.startsWith("COPY ")).toList();
    assertThat(essential(on.dump(moment.time(), database))).as(label).isEqualTo(ofDatabase);
    if (copies.isEmpty()) {
      return List.of("databases");
    }
    String copy = copies.get(random.nextInt(copies.size()));
    assertThat(rows(on.dump(moment.time(), database, copy.split(" ", -1)[1]), copy))
        .as(label)
        .isEqualTo(rows(ofDatabase, copy));
    return List.of("databases", "tables");
  }

  /** Creates a staging cluster as of the moment. */
  private void compareCluster(Moment moment, String label) throws Exception {
    String settings =
        BackedUp.repositoryAnd(folder, RandomWorkload.SETTINGS + "\nbackup.read-only = true");
    try (BackedUp staging = new BackedUp("staging", folder, settings)) {
      NewClusterRestore restore = new NewClusterRestore(staging.repository.settings(), YES);
      var unused =
          restore.run(
              staging.repository,
              new RestoreRequest(
                  Optional.of(moment.time()),
                  () -> staging.repository.catalog().plan(moment.time()),
                  Set.of()));
      TestMember member = staging.member;
      member.ask("initialize", member.postgres.directory().initialize());
      member.ask("start", member.postgres.server().start());
      member.promote(new Epoch(1));

      assertThat(prepared(staging)).as(label).isEqualTo(moment.prepared());
      assertThat(dumpAll(staging)).as(label).isEqualTo(moment.dump());
    }
    Durable.deleteTree(folder.resolve("staging"));
  }

  private static List<String> rows(List<String> dump, String copy) {
    return dump.stream()
        .dropWhile(line -> !line.equals(copy))
        .takeWhile(line -> !line.equals("\\."))
        .toList();
  }

  private static String prepared(BackedUp on) throws Exception {
    return on.member.superuserText(
        "select string_agg(gid, ',' order by gid) from pg_prepared_xacts");
  }

  private List<String> dumpAll(BackedUp on) throws Exception {
    PostgresSettings settings = on.member.settings;
    Path file = folder.resolve("dump.sql");
    new Commands(settings.binaries())
        .run(
            Duration.ofMinutes(5),
            List.of(
                "pg_dumpall",
                "--host=" + DatabaseHost.of(settings, 0).socketDirectory(),
                "--port=" + settings.port(),
                "--username=regent",
                "--no-role-passwords",
                "--no-sync",
                "--file=" + file));
    return essential(Files.readAllLines(file));
  }

  /** A copy has its own directories in the tablespaces, and a restore renews Regent's passwords. */
  private static List<String> essential(List<String> dump) {
    return dump.stream()
        .filter(INCIDENTAL.asMatchPredicate().negate())
        .map(line -> line.replaceFirst(" LOCATION '.*| VALID UNTIL 'infinity'", ""))
        .toList();
  }
}
