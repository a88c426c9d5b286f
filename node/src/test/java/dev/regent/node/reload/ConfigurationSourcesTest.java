package dev.regent.node.reload;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConfigurationSourcesTest {
  @Test
  void aSettingThatIsNotAppliedWarnsAgainstARestart() {
    assertThat(ConfigurationSources.notApplied("a library is missing").toString())
        .contains("a library is missing", "it may not start again");
  }
}
