package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.regent.core.values.Retention;
import dev.regent.node.disk.Durable;
import dev.regent.node.instance.OddBinaries;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.settings.PostgresSettingsBuilder;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.Await;
import dev.regent.testing.NeedsPostgres;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** Data that a member already has is not sent again. */
@NeedsPostgres
@Area("postgres")
class ContinuedCloneIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
  private static final int ENOUGH = 280 << 20;

  @TempDir Path folder;

  @Test
  void aResumedCloneDoesNotTransferExistingFilesAgain() throws Exception {
    try (TestMember one = filled();
        TestMember two = TestMember.member("two", folder)) {
      String table = one.appText("select pg_relation_filepath('t')");
      Object file = Files.getAttribute(breakOff(one, two).resolve(table), "unix:ino");
      two.asStandbyOf(one);
      assertThat(Files.getAttribute(two.settings.dataDirectory().resolve(table), "unix:ino"))
          .as("the file that was begun")
          .isEqualTo(file);
      assertSame(one, two);

      two.ask("stop", two.postgres.server().stop());
      // Only a slow link makes it worthwhile to compare the old data.
      two.postgres = two.reborn(PostgresSettingsBuilder.from(two.settings).cloneLimit(100).build());
      change(one);
      one.createDamagedTable(10_000, 1_500_000);
      assertThat(megabytesSentBy(() -> two.asStandbyOf(one)))
          .as("what has changed, and some WAL segments of 16 MB, but not the table of 300 MB")
          .isLessThan(100);
      assertThat(two.ask("caveats", two.postgres.diagnostics().caveats()))
          .extracting(Finding::problem)
          .singleElement()
          .asString()
          .startsWith("public.damaged in the database app has damaged pages");
      assertSame(one, two);
    }
  }

  /** A power cut leaves zeros wherever a file's length has reached the disk before its content. */
  @Test
  void afterARebootACloneContinuesWithWhatItHadFlushed() throws Exception {
    try (TestMember one = filled();
        TestMember two = TestMember.member("two", folder)) {
      String table = one.appText("select pg_relation_filepath('t')");
      String catalog = one.appText("select pg_relation_filepath('pg_class')");
      Path clone = breakOff(one, two);
      Object file = Files.getAttribute(clone.resolve(table), "unix:ino");
      SideFolder side = new SideFolder(two.settings.dataDirectory());
      try (RandomAccessFile large = new RandomAccessFile(clone.resolve(table).toFile(), "rw")) {
        long length = large.length();
        large.setLength(length / 2);
        new FlushedFiles(side).flush(false);
        large.setLength(length);
      }
      Path source = one.settings.dataDirectory();
      Files.write(clone.resolve(catalog), new byte[(int) Files.size(source.resolve(catalog))]);
      change(one);
      // This segment has its header and is marked as complete, but its records are lost.
      String segment = one.superuserText("select pg_walfile_name(pg_switch_wal())");
      byte[] wal = Files.readAllBytes(source.resolve("pg_wal").resolve(segment));
      Arrays.fill(wal, 64, wal.length, (byte) 0);
      Files.write(clone.resolve("pg_wal").resolve(segment), wal);
      new ArchiveStatus(clone).done(segment);
      side.cloneState.set("one earlier-boot");

      two.asStandbyOf(one);

      assertThat(Files.getAttribute(two.settings.dataDirectory().resolve(table), "unix:ino"))
          .as("the file that was begun")
          .isEqualTo(file);
      assertSame(one, two);
    }
  }

  /** Starts a clone, interrupts it near the end, and returns the partial directory. */
  private static Path breakOff(TestMember one, TestMember two) throws Exception {
    Path begun = two.settings.dataDirectory().resolveSibling("data.regent/clone");
    two.postgres = two.with(OddBinaries.copyingUntilCancelled(two));
    CompletableFuture<DataDirectory.Present> clone =
        two.postgres.directory().cloneFrom(one.upstream(), Retention.NONE).toCompletableFuture();
    new Await(POLL_INTERVAL).until(TIMEOUT, () -> isNearlyComplete(begun));
    two.ask("stop", two.postgres.server().stop());
    assertThatThrownBy(clone::join).hasMessageContaining("cloning one");
    two.postgres = two.reborn();
    return begun;
  }

  private static boolean isNearlyComplete(Path clone) throws IOException {
    try {
      return Durable.sizeOf(clone) > ENOUGH;
    } catch (NoSuchFileException | UncheckedIOException e) {
      return false; // The clone has not begun, or pg_basebackup has just renamed a WAL file.
    }
  }

  /** The file had 4 MB when its folder was listed, and is still longer than its old version. */
  @Test
  void aFileThatWasTruncatedMeanwhileEndsAtItsFirstShortChunk() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      Path source = one.settings.dataDirectory().resolve("truncated");
      Files.writeString(source, "n".repeat(2 * RemoteFiles.CHUNK));
      Path old = Files.writeString(folder.resolve("old"), "o".repeat(RemoteFiles.CHUNK / 2));
      AtomicInteger sent = new AtomicInteger();
      RemoteFiles remote = new RemoteFiles(session);
      List<Long> reused = new ArrayList<>();
      FileCopy copy =
          new FileCopy(
              remote,
              new PageChecksums(false, Lsn.ZERO),
              () -> assertThat(sent.incrementAndGet()).as("chunks of both runs").isLessThan(7),
              reused::add,
              false);
      copy.run("truncated", 4L * RemoteFiles.CHUNK, folder.resolve("new"), old);
      assertThat(folder.resolve("new")).hasSameBinaryContentAs(source);

      long chunk = RemoteFiles.CHUNK;
      copy.run("truncated", 2 * chunk, folder.resolve("new"), old);
      assertThat(reused).as("progress is counted for each chunk").endsWith(chunk, chunk);
      assertThat(remote.sent()).isEqualTo(2 * chunk);
    }
  }

  private static long megabytesSentBy(Callable<?> clone) throws Exception {
    Logger log = (Logger) LoggerFactory.getLogger(SqlBaseBackup.class);
    ListAppender<ILoggingEvent> output = new ListAppender<>();
    output.start();
    log.addAppender(output);
    clone.call();
    log.detachAppender(output);
    synchronized (output) {
      // Other test classes log their clones at the same time, but none reuses this much.
      List<Object[]> sizes =
          output.list.stream()
              .filter(event -> event.getMessage().startsWith("reused "))
              .map(ILoggingEvent::getArgumentArray)
              .filter(megabytes -> (Long) megabytes[0] > ENOUGH >> 20)
              .toList();
      assertThat(sizes).as("clones that reused the table").hasSize(1);
      return (Long) sizes.getFirst()[1];
    }
  }

  private TestMember filled() throws Exception {
    TestMember one = TestMember.primary("one", folder);
    one.app("create table t as select n, repeat('x', 1000) x from generate_series(1, 300000) n");
    one.app("create table dropped as select * from t limit 10000");
    one.app("vacuum freeze t");
    one.checkpoint();
    return one;
  }

  private static void change(TestMember one) throws Exception {
    one.app("update t set x = 'changed' where n % 30000 = 0");
    one.app("delete from t where n > 299000");
    one.app("drop table dropped");
    one.app("create table created as select * from t limit 10000");
    one.checkpoint();
  }

  private static void assertSame(TestMember one, TestMember two) throws Exception {
    String sum = "select count(*) || ' ' || sum(hashtext(t::text)::bigint) from t";
    String expected = one.appText(sum);
    new Await(Duration.ofMillis(50))
        .until(
            "%s has what %s has".formatted(two.me, one.me),
            TIMEOUT,
            () -> two.appText(sum).equals(expected));
  }
}
