package dev.regent.node.instance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.instance.process.Calls;
import dev.regent.node.postgres.values.SupersededException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.Test;

class StartsTest {
  private final Starts starts = new Starts();
  private final Generation runs = new Generation();

  @Test
  void aStartThatWasCancelledBeforeItsThreadRanDoesNothing() {
    assertThatThrownBy(() -> starts.run(() -> false, () -> "started"))
        .isInstanceOf(SupersededException.class);
  }

  @Test
  void onlyTheCurrentStartReportsItsFailure() {
    Callable<Void> fails =
        () -> {
          runs.next();
          throw new NoSuchFileException("data");
        };

    assertThatThrownBy(() -> starts.run(runs.next(), fails))
        .isInstanceOf(SupersededException.class);
    assertThatThrownBy(() -> starts.run(() -> true, fails)).isInstanceOf(NoSuchFileException.class);
  }

  @Test
  void theDataDirectoryIsReplacedOnlyAfterTheStart() throws Exception {
    starts.run(
        runs.next(),
        () ->
            assertThatThrownBy(() -> replace(Duration.ofMillis(100)))
                .hasMessageContaining("timed out"));

    replace(Duration.ofMinutes(1));
  }

  private void replace(Duration timeout) {
    Calls.run("replacing", timeout, starts::awaitEnd).join();
  }
}
