package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.disk.LocalDisk;
import dev.regent.protocol.status.Finding;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DiskSpeedTest {
  @TempDir private Path folder;

  @Test
  void aSlowDiskIsNamedOnceAndNothingIsLeftThere() throws Exception {
    Path other = folder.resolve("other");
    new LocalDisk().createFolder(other);

    assertThat(new DiskSpeed(new SlowDisk(), List.of(folder, other)).findings())
        .extracting(Finding::problem)
        .singleElement()
        .asString()
        .startsWith("the disk of %s is slow".formatted(folder));
    assertThat(folder).isDirectoryNotContaining("glob:**.speed");
  }
}
