package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.disk.Folders;
import dev.regent.node.instance.TestMember;
import dev.regent.node.postgres.sql.RemoteFiles;
import dev.regent.node.postgres.sql.Session;
import dev.regent.protocol.values.Lsn;
import dev.regent.testing.Area;
import dev.regent.testing.NeedsPostgres;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NeedsPostgres
@Area("postgres")
class FolderCopyIT {
  @Test
  void aLargeFolderIsCopiedInParts(@TempDir Path folder) throws Exception {
    try (TestMember one = TestMember.primary("one", folder);
        Session session = one.sessions().rewind(one.upstream(), "test", Duration.ofSeconds(30))) {
      Path source = Files.createDirectory(one.settings.dataDirectory().resolve("base/7"));
      Path target = Files.createDirectory(folder.resolve("target"));
      List<String> wanted = new ArrayList<>(List.of("PG_VERSION"));
      for (int table = 20_000; table < 21_200; table += 6) {
        wanted.addAll(List.of(table + "", table + ".1", (table + 1) + "_init"));
        Files.createFile(source.resolve(Integer.toString(table + 1))); // It is unlogged.
        Files.createFile(target.resolve(Integer.toString(table + 2))); // It was dropped.
      }
      for (String name : wanted) {
        Files.createFile(source.resolve(name));
      }
      RemoteFiles remote = new RemoteFiles(session);
      FileCopy files =
          new FileCopy(remote, new PageChecksums(false, Lsn.ZERO), () -> {}, reused -> {}, false);

      new FolderCopy(remote, files, 100).run("base/7", target, folder.resolve("none"));

      assertThat(Folders.names(target)).containsExactlyInAnyOrderElementsOf(wanted);
      for (RemoteFiles.Part part : remote.parts("base/7", 100)) {
        assertThat(remote.list("base/7", part)).hasSizeLessThan(100);
      }
    }
  }
}
