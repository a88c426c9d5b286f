package dev.regent.node.addon.fleet.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.runtime.ClusterLog;
import dev.regent.node.runtime.EventLoop;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ClusterExecutorTest {
  private static final int FLOOD = 2000;
  private static final long TASK_NANOS = 100_000;

  private final ClusterExecutor one = new ClusterExecutor("one");
  private final ClusterExecutor other = new ClusterExecutor("other");

  private static CompletableFuture<String> in(ClusterExecutor lane) {
    return CompletableFuture.supplyAsync(() -> ClusterLog.current().cluster(), lane);
  }

  @Test
  void tasksKeepTheirOrderAndLogUnderTheClustersName() throws Exception {
    List<Integer> seen = new java.util.concurrent.CopyOnWriteArrayList<>();
    IntStream.range(0, 100).forEach(number -> one.execute(() -> seen.add(number)));

    assertThat(in(one).get(1, TimeUnit.MINUTES)).isEqualTo("one");
    assertThat(seen).containsExactlyElementsOf(IntStream.range(0, 100).boxed().toList());
  }

  /** One cluster's 0.2 s of work delays another cluster by only one turn. */
  @Test
  void aBusyClusterDoesNotDelayAnother() throws Exception {
    CountDownLatch flood = new CountDownLatch(FLOOD);
    CompletableFuture<Void> queued = new CompletableFuture<>();
    one.execute(queued::join);
    for (int i = 0; i < FLOOD; i++) {
      one.execute(
          () -> {
            long end = System.nanoTime() + TASK_NANOS;
            while (System.nanoTime() < end) {
              Thread.onSpinWait();
            }
            flood.countDown();
          });
    }
    CompletableFuture<Long> left = CompletableFuture.supplyAsync(flood::getCount, other);
    queued.complete(null);
    assertThat(left.get(1, TimeUnit.MINUTES)).isPositive();
    assertThat(flood.await(1, TimeUnit.MINUTES)).isTrue();
  }

  /** Pekko blocks on answers that later tasks of the same cluster produce. */
  @Test
  void aTaskThatIsMarkedAsBlockingDoesNotDelayLaterTasks() throws Exception {
    CountDownLatch later = new CountDownLatch(1);
    CompletableFuture<Boolean> waited =
        CompletableFuture.supplyAsync(() -> EventLoop.blocking(() -> await(later)), one);
    one.execute(later::countDown);

    assertThat(waited.get(1, TimeUnit.MINUTES)).isTrue();
    assertThat(in(one).get(1, TimeUnit.MINUTES)).isEqualTo("one");
  }

  private static boolean await(CountDownLatch latch) {
    try {
      return latch.await(20, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      return false;
    }
  }

  @Test
  void aTaskThatFailsLeavesTheOthersAlone() throws Exception {
    one.execute(
        () -> {
          throw new IllegalStateException("meant");
        });
    one.execute(
        () -> {
          throw new StackOverflowError("meant");
        });
    assertThat(in(one).get(1, TimeUnit.MINUTES)).isEqualTo("one");
  }
}
