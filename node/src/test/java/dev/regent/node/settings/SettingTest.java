package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.settings.cluster.SettingKeys;
import org.junit.jupiter.api.Test;

class SettingTest {
  @Test
  void everySettingInReferenceConfHasARowInTheTable() {
    assertThat(SettingKeys.declared()).isNotEmpty().allMatch(key -> Setting.find(key).isPresent());
  }

  @Test
  void everyRowDescribesAnExistingSettingAndIsNotHiddenByAnEarlierRow() {
    assertThat(Setting.rows())
        .allMatch(row -> Setting.of(row.key()).equals(row))
        .allMatch(
            row ->
                SettingKeys.unknown(row.key() + "any").isEmpty()
                    || SettingKeys.declared().stream().map(Setting::of).anyMatch(row::equals));
  }
}
