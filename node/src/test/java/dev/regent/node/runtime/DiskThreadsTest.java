package dev.regent.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class DiskThreadsTest {
  @Test
  void disksThatHangHoldUpNoOther() throws Exception {
    CompletableFuture<Boolean> mended = new CompletableFuture<>();
    CompletableFuture<Boolean> written = new CompletableFuture<>();
    try {
      for (int i = 0; i < DiskThreads.SHARED_POOL_SIZE; i++) {
        DiskThreads.after(Duration.ZERO, mended::join);
      }
      DiskThreads.after(Duration.ofMillis(1), () -> written.complete(true));
      assertThat(written.get(1, TimeUnit.MINUTES)).isTrue();
    } finally {
      mended.complete(true);
    }
  }
}
