package dev.regent.node.addon.backup.rollback;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.regent.node.addon.backup.restore.Capacity;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CloneCheckTest {
  private final CloneCheck check = new CloneCheck(17, 5000);

  @Test
  void aMemberWithoutTheVersionOrTheDiskSpacePreventsTheRestore() throws Exception {
    assertThat(check.run(answer(5000, 17))).isEmpty();
    assertThatThrownBy(() -> check.run(answer(5000, 18)))
        .hasMessageContaining("pg-2 lacks PostgreSQL 17");
    assertThatThrownBy(() -> check.run(answer(4000, 17)))
        .hasMessageContainingAll("pg-2 needs 5.0 kB", "only 4.0 kB");
  }

  @Test
  void aMemberThatDoesNotAnswerCausesOnlyAWarning() throws Exception {
    assertThat(check.run(Map.of("pg-2", Optional.empty())))
        .singleElement()
        .asString()
        .contains("pg-2 did not report", "PostgreSQL 17 and 5.0 kB");
  }

  private static Map<String, Optional<Capacity>> answer(long freeBytes, int major) {
    return Map.of("pg-2", Optional.of(new Capacity(Optional.of(freeBytes), List.of(major))));
  }
}
