package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WalDiskSpaceTest {
  @TempDir private Path wal;

  @Test
  void lessFreeSpaceThanTheWalLimitIsReported() throws Exception {
    assertThat(findings(Long.toString(Long.MAX_VALUE))).hasSize(1);
    assertThat(findings("-5")).isEmpty();
  }

  private List<Finding> findings(String more) throws Exception {
    List<List<String>> row = List.of(List.of(more));
    return new WalDiskSpace(sql -> CompletableFuture.completedStage(row), wal).findings();
  }
}
