package dev.regent.node.instance.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class LockFileTest {
  private static final LockFile NONE = new LockFile(List.of());

  @Test
  void theLockFileGivesTheStatusOnlyOfTheServerThatWroteIt() {
    assertThat(of("17", "1700000000").status(17, NONE)).isEqualTo("ready");
    assertThat(of("17", "1700000000").status(18, NONE)).isEmpty();
    assertThat(NONE.status(17, NONE)).isEmpty();
  }

  @Test
  void aStaleLockFileIsIgnoredEvenIfTheProcessIdIsReused() {
    LockFile former = of("17", "1700000000");

    assertThat(former.status(17, former)).isEmpty();
    assertThat(of("17", "1700000009").status(17, former)).isEqualTo("ready");
    assertThat(of("18", "1700000000").status(18, former)).as("within a second").isEqualTo("ready");
  }

  private static LockFile of(String pid, String started) {
    return new LockFile(List.of(pid, "/data", started, "5432", "/run", "*", "1 2", "ready   "));
  }
}
