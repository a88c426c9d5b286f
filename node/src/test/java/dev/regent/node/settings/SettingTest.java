package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.regent.node.settings.cluster.SettingKeys;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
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

  @Test
  void theManualListsTheReloadableSettings() throws IOException {
    Path page = Path.of("..", "docs", "administration", "configuration.md");
    String written = Files.readString(page);
    Matcher list = Pattern.compile("(?<=need no restart:\n\n)(.+\n)+").matcher(written);
    assertThat(list.find()).isTrue();
    if (Boolean.getBoolean("golden.update")) {
      Files.writeString(page, list.replaceFirst(reloadable()));
    } else {
      assertThat(list.group())
          .as("%s: run this test with -Dgolden.update=true", page)
          .isEqualTo(reloadable());
    }
  }

  /** Returns a table with one row for each block of settings. */
  private static String reloadable() {
    Map<String, List<String>> blocks = new LinkedHashMap<>();
    for (Setting row : Setting.rows()) {
      if (row.isReloadable()) {
        int name = row.key().indexOf('.') + 1;
        blocks
            .computeIfAbsent("regent." + row.key().substring(0, name), block -> new ArrayList<>())
            .add("`%s`".formatted(row.key().replaceFirst("[.]$", ".*").substring(name)));
      }
    }
    StringBuilder table = new StringBuilder("| block | settings |\n| --- | --- |\n");
    blocks.forEach(
        (block, keys) ->
            table.append(
                "| `%s` | %s |\n"
                    .formatted(
                        block.replaceFirst("[.]$", ""),
                        String.join(", ", keys).replace("`*`", "all"))));
    return table.toString();
  }
}
