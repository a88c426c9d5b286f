package dev.regent.node.addon.backup.find;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.KnownVersions;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Mixes ordinary writes with mistakes and a failover. Each mistake must be listed, and its target
 * must restore every earlier commit but not the mistake. {@code -Dmistakes.seed=7} chooses the
 * seed, and {@code -Dmistakes.version=17} one major version.
 */
@NeedsPostgres
@Area("random-faults")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class RandomMistakesIT {
  private static final long SEED = Long.getLong("mistakes.seed", 1);
  private static final String SETTINGS =
      "postgres.settings { max_prepared_transactions = 5, shared_buffers = 16MB }\n"
          + "backup.options.compress-type = lz4";
  private static final Duration TIMEOUT = Duration.ofMinutes(5);

  @TempDir Path folder;

  private final Random random = new Random();
  private final List<String> tables = new ArrayList<>();
  private final List<Mistake> mistakes = new ArrayList<>();
  private final List<String> log = new ArrayList<>();
  private int counter;

  /**
   * A committed mistake.
   *
   * @param ids the IDs of its transaction and of the subtransaction that made it, if there is one
   * @param before all rows of the database just before its commit
   */
  private record Mistake(
      Event.Kind kind,
      String database,
      String table,
      long rows,
      List<Long> ids,
      List<String> before) {}

  /** The newest version needs the newest pgBackRest, so the area newest-backrest selects it. */
  static IntStream versions() {
    Integer chosen = Integer.getInteger("mistakes.version");
    return chosen == null
        ? IntStream.range(KnownVersions.OLDEST, KnownVersions.NEWEST)
        : IntStream.of(chosen);
  }

  @ParameterizedTest
  @MethodSource("versions")
  void eachMistakeIsListedWithATargetThatRestoresExactlyTheEarlierCommits(int major)
      throws Exception {
    random.setSeed(SEED * 100 + major);
    String lines = BackedUp.repositoryAnd(folder, SETTINGS);
    try (BackedUp one = new BackedUp("one", folder, lines, major).asFirstPrimary();
        BackedUp two = new BackedUp("two", folder, lines, major)) {
      one.commit("create table ledger (id int)");
      createTable(one);
      createTable(one);
      two.member.asStandbyOf(one.member);
      one.backUp();
      List<Event.Kind> kinds = new ArrayList<>(List.of(Event.Kind.values()));
      kinds.remove(Event.Kind.RESTORE_POINT);
      kinds.add(kinds.get(random.nextInt(kinds.size())));
      Collections.shuffle(kinds, random);
      int failover = 1 + random.nextInt(kinds.size() - 1);
      for (int i = 0; i < kinds.size(); i++) {
        if (i == failover) {
          log.add("failover");
          one.member.ask("stop", one.member.postgres.server().stop());
          two.member.promote(new Epoch(2));
        }
        BackedUp primary = i < failover ? one : two;
        for (int writes = 3 + random.nextInt(4); writes > 0 || tables.isEmpty(); writes--) {
          write(primary);
        }
        makeMistake(primary, kinds.get(i));
      }
      two.archiveNow();
      if (random.nextBoolean()) {
        log.add("no server");
        two.member.ask("stop", two.member.postgres.server().stop());
      }
      check(new Searched(two.repository), "seed %d, after %s".formatted(SEED, log));
    }
  }

  private void check(Searched searched, String label) throws Exception {
    List<Event> events = searched.events();
    assertThat(events).as(label).hasSameSizeAs(mistakes);
    for (int i = 0; i < mistakes.size(); i++) {
      Mistake mistake = mistakes.get(i);
      Event event = events.get(i);
      String about = event + ", " + label;
      assertThat(event.kind()).as(about).isEqualTo(mistake.kind());
      assertThat(event.database()).as(about).isEqualTo(Optional.of(mistake.database()));
      assertThat(event.rows()).as(about).isEqualTo(mistake.rows());
      if (mistake.kind() != Event.Kind.DROP_DATABASE) {
        assertThat(event.transaction()).as(about).contains(mistake.ids().getFirst());
        assertThat(searched.events(mistake.table())).as(about).contains(event);
        assertThat(event.names()).as(about).noneMatch(it -> it.matches("(OID|file) .*"));
      }
      long id =
          mistake.ids().isEmpty() ? event.transaction().orElseThrow() : mistake.ids().getLast();
      assertThat(searched.lookup().beforeTransaction(id)).as(about).isEqualTo(event.position());
      assertThat(searched.numbers(event.position(), mistake.database()))
          .as(about)
          .containsExactlyInAnyOrderElementsOf(mistake.before());
    }
  }

  /** Runs something that must not be listed. */
  private void write(BackedUp on) throws Exception {
    switch (tables.isEmpty() ? 0 : random.nextInt(9)) {
      case 0 -> createTable(on);
      case 1, 2 -> {
        String table = any(tables);
        run(on, "alter table %s rename to %s".formatted(table, "t" + ++counter));
        tables.set(tables.indexOf(table), "t" + counter);
      }
      case 3 ->
          run(
              on,
              "create temp table x (id int primary key); insert into x values (1); delete from x; truncate x; drop table x");
      case 4 -> run(on, "begin; delete from %s; drop table %1$s; rollback".formatted(any(tables)));
      case 5 -> {
        run(on, "begin; truncate %s; prepare transaction 'no'".formatted(any(tables)));
        run(on, "rollback prepared 'no'");
      }
      case 6 ->
          run(
              on,
              "begin; savepoint s; delete from %s; rollback to s; %s; commit"
                  .formatted(any(tables), insert("ledger")));
      case 7 -> run(on, random.nextBoolean() ? "select pg_switch_wal()" : "checkpoint");
      default -> run(on, insert(any(tables)));
    }
  }

  private void createTable(BackedUp on) throws Exception {
    String name = "t" + ++counter;
    run(
        on,
        (random.nextBoolean()
                ? "create table %s (id int primary key)"
                : "create table %s (id int) partition by list ((id %% 2)); create index on %1$s (id);"
                    + "create table %1$s_a partition of %1$s for values in (0);"
                    + "create table %1$s_b partition of %1$s for values in (1)")
            .formatted(name));
    tables.add(name);
    run(on, insert(name));
  }

  private String insert(String table) {
    int first = counter + 1;
    counter += 5 + random.nextInt(20);
    return "insert into %s select generate_series(%d, %d)".formatted(table, first, counter);
  }

  private void makeMistake(BackedUp on, Event.Kind kind) throws Exception {
    if (kind == Event.Kind.DROP_DATABASE) {
      String name = "d" + ++counter;
      run(on, "create database " + name);
      on.commit(name, "create table sale as select 7 as id");
      run(on, "drop database " + name);
      mistakes.add(new Mistake(kind, name, "", 0, List.of(), List.of("7")));
      return;
    }
    String table = any(tables);
    boolean changesRows = kind == Event.Kind.DELETE || kind == Event.Kind.UPDATE;
    try (Session session = on.member.sessions().open("app", TIMEOUT)) {
      session.run("set search_path = public");
      List<String> before = new ArrayList<>(session.column("select id from ledger"));
      for (String each : tables) {
        before.addAll(session.column("select id from " + each));
      }
      long rows = changesRows ? session.column("select id from " + table).size() : 0;
      session.run("begin");
      List<Long> ids =
          new ArrayList<>(List.of(Long.parseLong(session.text("select txid_current()"))));
      if (random.nextBoolean()) {
        log.add("savepoint");
        session.run("savepoint s; insert into ledger values (%d)".formatted(++counter));
        ids.add(Long.parseLong(session.text("select xmin from ledger where id = " + counter)));
      }
      log.add(statement(kind, table));
      session.run(log.getLast());
      boolean isPrepared = random.nextInt(3) == 0;
      if (isPrepared) {
        log.add("prepare");
        session.run("prepare transaction 'mistake'");
      }
      // This commit follows the statement of the mistake, but precedes its commit.
      on.commit("insert into ledger values (%d)".formatted(++counter));
      before.add(String.valueOf(counter));
      session.run(isPrepared ? "commit prepared 'mistake'" : "commit");
      mistakes.add(new Mistake(kind, "app", table, rows, ids, before));
    }
    if (kind == Event.Kind.DROP_TABLE) {
      tables.remove(table);
    } else {
      run(on, insert(table));
    }
  }

  /** The update keeps each row in its partition, because a move counts as a delete. */
  private static String statement(Event.Kind kind, String table) {
    return switch (kind) {
      case DELETE -> "delete from " + table;
      case UPDATE -> "update %s set id = id + 100000".formatted(table);
      case DROP_TABLE -> "drop table " + table;
      case TRUNCATE_OR_REWRITE -> "truncate " + table;
      case DROP_DATABASE, RESTORE_POINT -> throw new IllegalArgumentException();
    };
  }

  private void run(BackedUp on, String sql) throws Exception {
    log.add(sql);
    on.commit(sql);
  }

  private String any(List<String> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
