package dev.regent.node.observation.doctor.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.protocol.status.Finding;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ExpiringPasswordsTest {
  @Test
  void theFindingNamesTheRoleAndTheExpiryDate() {
    List<List<String>> rows = List.of(List.of("batch", "2026-12-25"));

    assertThat(new ExpiringPasswords(sql -> CompletableFuture.completedStage(rows)).findings())
        .extracting(Finding::problem)
        .containsExactly("the password of role batch is valid only until 2026-12-25");
  }

  @Test
  void tenThousandExpiringPasswordsAreOneFinding() {
    List<List<String>> rows = Collections.nCopies(10_000, List.of("batch", "2026-12-25"));

    assertThat(new ExpiringPasswords(sql -> CompletableFuture.completedStage(rows)).findings())
        .singleElement()
        .satisfies(it -> assertThat(it.problem()).endsWith("batch and 9990 more"));
  }
}
