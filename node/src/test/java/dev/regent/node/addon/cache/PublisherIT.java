package dev.regent.node.addon.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.OwnTransactions;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.status.CacheStatus;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The columns of pg_buffercache differ between versions, so the oldest and newest are tested. */
@NeedsPostgres
class PublisherIT {
  @Test
  void cacheWarmingStopsAboveHalfAMillionFiles(@TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.primary("one", folder)) {
      Path data = Files.createDirectory(folder.resolve("many"));
      Path database = Files.createDirectories(data.resolve("base/5"));
      for (int file = 0; file <= 5000; file++) {
        Files.createFile(database.resolve(Integer.toString(file)));
      }
      for (int link = 6; link < 105; link++) {
        Files.createSymbolicLink(database.resolveSibling(Integer.toString(link)), database);
      }
      PrimaryWork work = new PrimaryWork(data, one.postgres.context());

      assertThat(work.run((file, blocks) -> new BitSet())).isEqualTo(Duration.ofHours(1));
      assertThat(work.status()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {15, 18})
  void publishesBlocksThatAreOnlyInSharedBuffers(int major, @TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.ofVersion(major, "one", folder).asFirstPrimary();
        Session session = one.superuser()) {
      session.run(
          "create table public.hot with (autovacuum_enabled = off) as"
              + " select generate_series(1, 50000) id");
      CachedFile table = new CachedFile(session.text("select pg_relation_filepath('public.hot')"));
      for (int read = 0; read < 3; read++) {
        session.run("select from public.hot where ctid in ('(0,1)', '(63,1)', '(200,1)')");
      }
      Path data = one.settings.dataDirectory();
      List<Long> transactions = new ArrayList<>();
      OwnTransactions own = new OwnTransactions();
      own.onBegin(transactions::add);
      var unused = SharedBuffers.read(one.sessions(), own);
      SharedBuffers buffers = SharedBuffers.read(one.sessions(), own);
      assertThat(transactions).as("the function is created once").hasSize(1);

      PageCache empty = (file, blocks) -> new BitSet();
      CacheStatus status = Publisher.publish(data, Stream.of(table), buffers, empty);
      List<HotSet.Entry> entries = new ArrayList<>();
      new HotSet(List.of(Files.readAllBytes(data.resolve(HotSet.FILE)))).forEach(entries::add);

      assertThat(entries).extracting(HotSet.Entry::file).containsExactly(table);
      BitSet hot = entries.getFirst().buffered();
      assertThat(hot.stream()).contains(0, 63, 200).allMatch(block -> block < table.blocks(data));
      assertThat(status.hotBytes()).isEqualTo(hot.cardinality() * 8192L);
      assertThat(Publisher.publish(data, Stream.of(table), buffers, empty)).isEqualTo(status);
    }
  }
}
