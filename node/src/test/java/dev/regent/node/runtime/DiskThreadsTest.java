package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskThreadsTest {
  @Test
  void disksThatHangHoldUpNoOther_whichLogsUnderItsCluster() throws Exception {
    CompletableFuture<Boolean> mended = new CompletableFuture<>();
    CompletableFuture<String> written = new CompletableFuture<>();
    try {
      for (int i = 0; i < DiskThreads.FEW; i++) {
        DiskThreads.execute(mended::join);
      }
      new ClusterLog("acme")
          .wrap(() -> DiskThreads.execute(() -> written.complete(ClusterLog.current().cluster())))
          .run();
      assertThat(written.get(1, TimeUnit.MINUTES)).isEqualTo("acme");
    } finally {
      mended.complete(true);
    }
  }
}
