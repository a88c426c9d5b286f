package dev.regent.node.instance.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.regent.protocol.values.Lsn;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class CloneComparisonTest {
  @TempDir Path old;
  @TempDir Path copy;

  @Test
  void aPageThatTheCloneLacksMayHaveRowsIfTheOldOneCannotBeRead() throws IOException {
    for (String folder : List.of("global", "base", "pg_tblspc")) {
      Files.createDirectory(copy.resolve(folder));
    }
    Files.createFile(copy.resolve("base/1"));
    // A large directory has a size, and not even root can read it as a file.
    Path unreadable = Files.createDirectories(old.resolve("base/1"));
    for (int entry = 0; entry < 1000; entry++) {
      Files.createFile(unreadable.resolve("a-long-name-" + entry));
    }
    assumeTrue(Files.size(unreadable) >= PageChecksums.PAGE);

    assertThat(new CloneComparison(old, copy, Lsn.ZERO, Lsn.ZERO).damagedFile()).contains("base/1");
  }
}
