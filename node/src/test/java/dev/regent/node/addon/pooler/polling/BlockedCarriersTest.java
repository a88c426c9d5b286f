package dev.regent.node.addon.pooler.polling;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.testing.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * The health checks once ran on virtual threads, which deadlocked while they initialized a class.
 */
@Isolated
final class BlockedCarriersTest {
  private static final CompletableFuture<Boolean> RELEASED = new CompletableFuture<>();

  /** Each virtual thread that waits for this class keeps its carrier. */
  private static final class SlowClass {
    static {
      RELEASED.join();
    }

    private SlowClass() {}
  }

  @Test
  void thePrimaryIsFoundWhileNoVirtualThreadCanRun() throws IOException {
    try (FakeMember primary = new FakeMember("primary", 5432);
        MemberWatch watch = MemberWatch.forPrimary()) {
      for (int carrier = 0; carrier < 1000; carrier++) {
        Thread.startVirtualThread(() -> assertThat(new SlowClass()).isNotNull());
      }

      watch.watch(List.of(Endpoint.parse(primary.address())));

      new Await().until(Duration.ofMinutes(1), () -> !watch.admitting(Duration.ZERO).isEmpty());
    } finally {
      RELEASED.complete(true);
    }
  }
}
