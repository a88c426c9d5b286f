package dev.regent.node.instance.wal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.node.postgres.wal.ArchiveStatus;
import dev.regent.node.postgres.wal.WalSegment;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("postgres")
class WalCopyIT {
  @TempDir Path folder;

  /** An interrupted clone would otherwise continue with the next segment, and leave a gap. */
  @Test
  void theSegmentThatTheSourceIsWritingDoesNotCountAsWhole() throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.superuser()) {
      String name = session.text("select pg_walfile_name(pg_switch_wal())");
      WalSegment first =
          WalSegment.named(name, ControlFile.of(one.settings.dataDirectory()).segmentSize());
      one.checkpoint();
      Lsn end = session.lsn("select pg_current_wal_flush_lsn()");
      Path clone = Files.createDirectory(folder.resolve("clone"));

      new WalCopy(new RemoteFiles(session), clone.resolve("pg_wal"), first).copyThrough(end);

      String last = first.next().name();
      assertThat(new ArchiveStatus(clone).isWhole(name)).isTrue();
      assertThat(new ArchiveStatus(clone).isWhole(last)).isFalse();
      assertThat(clone.resolve("pg_wal/archive_status/" + last + ".done")).exists();
    }
  }
}
