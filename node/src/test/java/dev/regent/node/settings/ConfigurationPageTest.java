package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Every key and its default must be in the settings reference. */
class ConfigurationPageTest {
  private static final Path PAGE = Path.of("../docs/reference/settings.md");
  private static final Path DEFAULTS = Path.of("src/main/resources/reference.conf");

  /** A row of a table: key, default, meaning. */
  private static final Pattern ROW =
      Pattern.compile("(?m)^\\| `(regent\\.[^`]+)` \\| `([^`]+)` \\| \\S.*\\|$");

  @Test
  void theManualListsEveryKeyWithItsDefault() throws IOException {
    Map<String, String> page =
        ROW.matcher(Files.readString(PAGE))
            .results()
            .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    Config defaults =
        ConfigFactory.parseFile(DEFAULTS.toFile()).resolve(ConfigResolveOptions.noSystem());

    assertThat(page)
        .as("keys and defaults in %s, beside those of %s", PAGE, DEFAULTS)
        .containsExactlyInAnyOrderEntriesOf(flat("regent", defaults.getValue("regent")));
  }

  /** Flattens the settings to full keys. A block that is empty by default counts as a value. */
  private static Map<String, String> flat(String name, ConfigValue value) {
    Map<String, String> all = new TreeMap<>();
    if (value instanceof ConfigObject block && !block.isEmpty()) {
      block.forEach((key, inner) -> all.putAll(flat(name + "." + key, inner)));
    } else {
      String text = String.valueOf(value.unwrapped());
      all.put(name, text.isEmpty() ? "\"\"" : text);
    }
    return all;
  }
}
