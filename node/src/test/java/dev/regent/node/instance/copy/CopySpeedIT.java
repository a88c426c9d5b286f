package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.config.Conninfo;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.settings.ConnectionTimeouts;
import dev.regent.protocol.values.Epoch;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares the time of a clone with plain {@code pg_basebackup}, and measures its effect on
 * clients. Run it with {@code -Dregent.gigabytes=10} on an idle machine.
 */
@NeedsPostgres
@Timeout(value = 1, unit = TimeUnit.DAYS)
@Area("speed")
class CopySpeedIT {
  private static final Logger LOG = LoggerFactory.getLogger(CopySpeedIT.class);
  private static final int GIGABYTES = Integer.getInteger("regent.gigabytes", 1);
  private static final int ROWS = GIGABYTES * 910_000;

  @TempDir Path folder;

  @Test
  void aCloneIsAboutAsFastAsAPlainBaseBackupAndARewindIsFaster() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      one.app("create table latency (n serial primary key)");
      one.app(
          "create table t as select n, repeat(md5(n::text), 32) x from generate_series(1, %d) n"
              .formatted(ROWS));
      one.app("create unique index on t (n)");
      one.app("vacuum freeze t");
      one.checkpoint();
      felt(one, "without a copy", () -> sleep(Duration.ofSeconds(5)));

      double first = alone(one);
      double clone = felt(one, "clone", () -> two.cloneFrom(one));
      double second = alone(one);
      LOG.info("{} GB: clone / pg_basebackup alone = {}", GIGABYTES, clone / (first + second) * 2);
      stream(two, one);

      two.ask("stop", two.postgres.server().stop());
      changeOnePercent(one, 10);
      felt(one, "clone over an old copy", () -> two.cloneFrom(one));
      stream(two, one);

      two.ask("detach", two.postgres.replication().detach());
      changeOnePercent(one, 20);
      one.ask("kill", one.postgres.server().kill());
      two.promote(new Epoch(2));
      changeOnePercent(two, 30);
      one.ask("start", one.postgres.server().start());
      one.ask("kill", one.postgres.server().kill());
      double rewind = felt(two, "rewind", () -> one.rewindTo(two));
      stream(one, two);

      assertThat(clone).as("seconds of a clone").isLessThan(1.5 * Math.max(first, second));
      assertThat(rewind).as("seconds of a rewind").isLessThan(clone);
    }
  }

  /** Run it with {@code -Dregent.files=200000} to add that many relation files of one page. */
  @Test
  void aCloneThatResumesAtNinetyPercentTakesAtMostHalfTheTime() throws Exception {
    int megabytes = Integer.getInteger("regent.megabytes", GIGABYTES << 10);
    try (TestMember one = TestMember.primary("one", folder);
        TestMember two = TestMember.member("two", folder)) {
      one.app("create table latency (n serial primary key)");
      for (int table = 0; table < 10; table++) {
        one.app(
            "create table t%d with (fillfactor = 10) as select repeat('x', 700) from generate_series(1, %d)"
                .formatted(table, megabytes * 128L / 10));
      }
      one.checkpoint();
      Path last = Path.of(one.appText("select pg_relation_filepath('t9')"));
      Path database = one.settings.dataDirectory().resolve(last).resolveSibling("");
      for (int file = 0; file < Integer.getInteger("regent.files", 0); file++) {
        Files.write(database.resolve(Integer.toString(5_000_000 + file)), new byte[8192]);
      }
      double whole = alone(one);

      Path clone = folder.resolve("two/data.regent/clone");
      two.postgres = two.with(OddBinaries.copyingUntilCancelled(two));
      CompletableFuture<?> first =
          two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE).toCompletableFuture();
      new Await(Duration.ofMillis(50))
          .until(Duration.ofHours(1), () -> Files.exists(clone.resolve(ControlFile.PATH)));
      two.ask("stop", two.postgres.server().stop());
      assertThatThrownBy(first::join).hasMessageContaining("cancelled");
      for (Path file :
          Folders.list(
              clone.resolve(last).resolveSibling(""),
              "{%1$s,%1$s.*}".formatted(last.getFileName()))) {
        Files.delete(file);
      }
      Durable.syncTree(clone); // The kernel has written most files of a large clone by then.
      two.postgres = two.reborn();
      double resumed = felt(one, "clone that resumes", () -> two.cloneFrom(one));
      stream(two, one);

      LOG.info("{} MB: resumed clone / pg_basebackup alone = {}", megabytes, resumed / whole);
      assertThat(resumed).as("seconds of a resumed clone").isLessThan(whole / 2);
    }
  }

  private static void stream(TestMember standby, TestMember primary) throws Exception {
    standby.ask("start", standby.postgres.server().start());
    standby.ask("follow", standby.postgres.replication().follow(primary.upstream()));
    primary.awaitStreaming(standby);
    // A real node does this every few seconds.
    standby.ask("slots", standby.postgres.runMaintenance());
  }

  private static void changeOnePercent(TestMember member, int part) throws Exception {
    int from = ROWS / 100 * part;
    member.app(
        "update t set x = reverse(x) where n between %d and %d".formatted(from, from + ROWS / 100));
    member.checkpoint();
  }

  private double alone(TestMember source) throws Exception {
    Path to = folder.resolve("alone");
    Conninfo conninfo =
        new Conninfo(
            new Secrets(source.settings.secrets(), folder.resolve("alone-secrets")),
            source.settings.tls(),
            () -> false,
            () -> ConnectionTimeouts.DEFAULT);
    List<String> command =
        List.of(
            ProgramBaseBackup.PROGRAM,
            "--dbname=" + conninfo.of(source.upstream(), "alone"),
            "--pgdata=" + to,
            "--wal-method=stream",
            "--checkpoint=fast");
    double seconds =
        felt(
            source,
            "pg_basebackup alone",
            () -> new Commands(source.settings.binaries()).run(Duration.ofHours(1), command));
    Durable.deleteTree(to);
    return seconds;
  }

  /** Runs the copy while a client commits, and returns its duration in seconds. */
  private static double felt(TestMember primary, String what, Callable<?> copy) throws Exception {
    AtomicBoolean enough = new AtomicBoolean();
    CompletableFuture<List<Long>> client =
        CompletableFuture.supplyAsync(() -> commits(primary, enough), Thread::startVirtualThread);
    long sent = sent();
    long start = System.nanoTime();
    copy.call();
    double seconds = (System.nanoTime() - start) / 1e9;
    enough.set(true);
    List<Long> commits = client.join();
    assertThat(commits).isNotEmpty();
    LOG.info(
        "{} GB, {}: {} s, {} MB sent; a client's commits: median {} ms, 99 % within {} ms",
        GIGABYTES,
        what,
        "%.1f".formatted(seconds),
        (sent() - sent) >> 20,
        commits.get(commits.size() / 2) / 1_000_000.0,
        commits.get(commits.size() * 99 / 100) / 1_000_000.0);
    return seconds;
  }

  /** Returns the commit latencies in nanoseconds, in ascending order. */
  private static List<Long> commits(TestMember primary, AtomicBoolean enough) {
    List<Long> taken = new ArrayList<>();
    try (Connection connection = primary.app();
        PreparedStatement insert =
            connection.prepareStatement("insert into latency default values")) {
      while (!enough.get()) {
        long start = System.nanoTime();
        insert.executeUpdate();
        taken.add(System.nanoTime() - start);
        sleep(Duration.ofMillis(10));
      }
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
    taken.sort(null);
    return taken;
  }

  private static Void sleep(Duration time) throws InterruptedException {
    Thread.sleep(time);
    return null;
  }

  /** Returns the number of bytes sent over the loopback interface. */
  private static long sent() throws Exception {
    return Files.readAllLines(Path.of("/proc/net/dev")).stream()
        .filter(line -> line.strip().startsWith("lo:"))
        .mapToLong(line -> new Scanner(line.replace("lo:", "")).nextLong())
        .sum();
  }
}
