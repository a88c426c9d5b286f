package dev.regent.node.addon.backup.find;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.addon.backup.BackedUp;
import dev.regent.node.addon.backup.catalog.WalRange;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.disk.Durable;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.runtime.Program;
import dev.regent.node.runtime.Threads;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * Compares a search with fetching the same WAL and running {@code pg_waldump} by hand, on an
 * otherwise idle machine. {@code -Dfind.megabytes=10240} sets the amount of WAL.
 */
@NeedsPostgres
@Isolated
@Timeout(value = 1, unit = TimeUnit.DAYS)
@Area("speed")
class FindSpeedIT {
  private static final long BYTES = Long.getLong("find.megabytes", 1024) << 20;

  /** Each round has small transactions, and one that deletes many rows. */
  private static final String ROUND =
      """
      do $$ begin
        for n in 1..20000 loop
          insert into sale select n * 5 + i, repeat(md5(n::text), 6) from generate_series(0, 4) i;
          update sale set body = md5(body) where id = n * 5;
          commit;
        end loop;
        delete from sale;
      end $$""";

  @TempDir Path folder;

  @Test
  void takesAtMostThirtyPercentLongerThanByHandWithConstantMemoryAndScratchSpace()
      throws Exception {
    try (BackedUp one = new BackedUp("one", folder).asFirstPrimary()) {
      one.commit("create table sale (id int primary key, body text)");
      String written = "select pg_current_wal_lsn() - '%s'".formatted(one.backUp().stopLsn());
      while (Long.parseLong(one.member.superuserText(written)) < BYTES) {
        try (Session session = one.member.sessions().open("app", Duration.ofHours(1))) {
          // The planner would scan the table, which is empty whenever it is analyzed.
          session.run(
              "set search_path = public; set synchronous_commit = off; set enable_seqscan = off");
          session.run(ROUND);
        }
        one.commit("vacuum sale");
        one.archiveNow();
      }
      one.commit("drop table sale");
      one.archiveNow();
      one.member.checkpoint();

      double byHand = byHand(one);
      AtomicLong scratch = new AtomicLong();
      AtomicLong heap = new AtomicLong();
      long heapBefore = liveHeap();
      double regent;
      try (ScheduledExecutorService watch = Threads.scheduler("measuring the search")) {
        File scratches = one.repository.settings().folder().toFile();
        var unused =
            watch.scheduleWithFixedDelay(
                () -> {
                  scratch.accumulateAndGet(size(scratches), Math::max);
                  heap.accumulateAndGet(heapAfterCollection(), Math::max);
                },
                0,
                200,
                TimeUnit.MILLISECONDS);
        long start = System.nanoTime();
        List<Event> events = new Searched(Repository.of(one.repository.settings())).events();
        regent = (System.nanoTime() - start) / 1e9;
        assertThat(events)
            .map(Event::describe)
            .contains("deleted 100,000 rows of sale", "dropped sale");
      }

      System.out.printf(
          "%d MB of WAL: by hand %.1f s, Regent %.1f s, ratio %.2f, scratch %d MB, heap %d MB%n",
          BYTES >> 20,
          byHand,
          regent,
          regent / byHand,
          scratch.get() >> 20,
          (heap.get() - heapBefore) >> 20);
      assertThat(regent / byHand).isLessThanOrEqualTo(1.3);
      assertThat(scratch.get()).isLessThan(300L << 20);
      assertThat(heap.get() - heapBefore).as("a command has 64 MB").isLessThan(40L << 20);
    }
  }

  /**
   * Fetches one segment after the other, and then discards the output of one {@code pg_waldump}.
   */
  private double byHand(BackedUp one) throws Exception {
    WalRange range = one.repository.catalog().currentHistory().ranges().getFirst();
    Path wal = Files.createDirectory(folder.resolve("by-hand"));
    long start = System.nanoTime();
    for (long number = range.first(); number <= range.last(); number++) {
      String name = range.segment(number).name();
      one.repository.pgBackRest().run(List.of("archive-get", name, wal.resolve(name).toString()));
    }
    Program dump =
        Program.of(
            one.member.settings.binaries().resolve("pg_waldump").toString(),
            "--path=" + wal,
            range.segment(range.first()).name(),
            range.segment(range.last()).name());
    assertThat(dump.output(Redirect.DISCARD).run(Duration.ofHours(9))).hasValue(0);
    double seconds = (System.nanoTime() - start) / 1e9;
    Durable.deleteTree(wal);
    return seconds;
  }

  private static long size(File file) {
    File[] children = file.listFiles();
    return children == null
        ? file.length()
        : Stream.of(children).mapToLong(FindSpeedIT::size).sum();
  }

  private static long liveHeap() {
    System.gc();
    return heapAfterCollection();
  }

  /** Returns what has survived a collection. The other pools also contain garbage. */
  private static long heapAfterCollection() {
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP && !pool.getName().contains("Eden"))
        .map(MemoryPoolMXBean::getUsage)
        .filter(Objects::nonNull)
        .mapToLong(usage -> usage.getUsed())
        .sum();
  }
}
