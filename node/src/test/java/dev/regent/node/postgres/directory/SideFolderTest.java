package dev.regent.node.postgres.directory;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.disk.Folders;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The deletion of the data from before an upgrade or a restore. */
class SideFolderTest {
  @TempDir Path disk;

  @Test
  void formerDataIsDeletedWhileAJobWritesToIt() throws Exception {
    SideFolder side = new SideFolder(Files.createDirectory(disk.resolve("data")));
    Files.createDirectory(side.former);
    for (int table = 0; table < 2000; table++) {
      Files.createFile(side.former.resolve("table-" + table));
    }
    CountDownLatch isWriting = new CountDownLatch(1);
    Thread job =
        Thread.ofPlatform()
            .start(
                () -> {
                  try {
                    for (int file = 0; file < 20_000; file++) {
                      Files.createFile(side.former.resolve("record-" + file));
                      isWriting.countDown();
                    }
                  } catch (IOException directoryIsGone) {
                    isWriting.countDown();
                  }
                });
    isWriting.await();

    try {
      side.deleteFormer();
    } finally {
      job.join();
    }

    assertThat(Folders.list(disk)).containsExactly(disk.resolve("data"));
  }

  @Test
  void interruptedDeletionIsCompletedWithOrWithoutNewerFormerData() throws IOException {
    SideFolder side = new SideFolder(Files.createDirectory(disk.resolve("data")));
    Files.createDirectories(disk.resolve("data.former.deleting/base"));
    side.deleteFormer();
    assertThat(Folders.list(disk)).containsExactly(disk.resolve("data"));

    Files.createDirectories(disk.resolve("data.former.deleting/base"));
    Files.createDirectories(side.former.resolve("base"));
    side.deleteFormer();
    assertThat(Folders.list(disk)).containsExactly(disk.resolve("data"));
  }
}
