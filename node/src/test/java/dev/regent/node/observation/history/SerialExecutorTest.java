package dev.regent.node.observation.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
  @Test
  void tasksQueueInOrderBehindAHungOneAndExcessTasksAreSkipped() throws Exception {
    List<String> done = new CopyOnWriteArrayList<>();
    SerialExecutor background = new SerialExecutor(2, () -> done.add("skipped"));
    CompletableFuture<Void> begun = new CompletableFuture<>();
    CompletableFuture<Void> hanging = new CompletableFuture<>();
    background.execute(
        () -> {
          begun.complete(null);
          hanging.join();
        });
    begun.get(1, TimeUnit.MINUTES);
    background.execute(() -> done.add("first"));
    var last = CompletableFuture.runAsync(() -> done.add("second"), background);
    background.execute(() -> done.add("third"));

    hanging.completeExceptionally(new IllegalStateException("meant"));
    last.get(1, TimeUnit.MINUTES);
    assertThat(done).containsExactly("skipped", "first", "second");
  }

  @Test
  void theExecutorContinuesAfterAnError() throws Exception {
    SerialExecutor background = new SerialExecutor(2, () -> {});
    background.execute(
        () -> {
          throw new NoClassDefFoundError("meant");
        });
    var next = CompletableFuture.supplyAsync(() -> "ran", background);
    assertThat(next.get(1, TimeUnit.MINUTES)).isEqualTo("ran");
  }
}
