package dev.regent.node.instance.copy;

import static dev.regent.node.instance.copy.PageChecksums.PAGE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.postgres.directory.SideFolder;
import dev.regent.protocol.values.Lsn;
import dev.regent.protocol.values.MemberId;
import dev.regent.testing.Await;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopiedPagesTest {
  @TempDir Path folder;

  @Test
  void aLargeFileIsListedUpToItsFirstDoubtfulPageWhenTheNextFileAppears() throws Exception {
    SideFolder side = new SideFolder(folder.resolve("data"));
    Files.createDirectories(side.data.resolve("base"));
    Path database = Files.createDirectories(side.clone.resolve("base/5"));
    ByteBuffer table = ByteBuffer.allocate(600 * PAGE).order(ByteOrder.nativeOrder());
    for (int page = 0; page < 600; page++) {
      if (page != 550) {
        int at = page * PAGE;
        table.putInt(at + 4, page).putShort(at + 12, (short) 28).putShort(at + 14, (short) 8000);
        table.putShort(at + 16, (short) PAGE);
      }
    }

    CopiedPages pages = CopiedPages.watch(side);
    try {
      Files.write(database.resolve("100"), table.array());
      Files.createFile(database.resolve("100_vm"));
      new Await(Duration.ofMillis(10))
          .until(Duration.ofMinutes(1), () -> side.cloneNotes.toFile().length() > 0);
    } finally {
      pages.close();
    }
    Files.writeString(side.cloneNotes, "base/5/101 60", StandardOpenOption.APPEND);
    CopiedPages.noteBackup(side, new MemberId("one"), new Lsn(7));

    assertThat(CopiedPages.Notes.read(side.cloneNotes))
        .as("without the line that a crash has cut off")
        .isEqualTo(
            new CopiedPages.Notes(
                "one",
                new Lsn(7),
                Map.of("base/5/100", new CopiedPages.Prefix(550, new Lsn(549)))));
  }
}
