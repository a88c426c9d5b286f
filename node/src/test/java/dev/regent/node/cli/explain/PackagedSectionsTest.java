package dev.regent.node.cli.explain;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class PackagedSectionsTest {
  @Test
  void theBuildCopiesTheManualsPagesToTheClassPath() throws IOException {
    assertThat(ManualSection.packaged()).isEqualTo(ExplainCommandTest.manual());
  }

  @Test
  void noSectionHasATableBecauseExplainWouldJoinItsRows() {
    assertThat(ManualSection.packaged()).noneMatch(it -> it.markdown().contains("\n|"));
  }
}
