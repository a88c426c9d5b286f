package dev.regent.node.settings;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Values in a file that exceed a limit or have one of PostgreSQL's notations. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class MisreadValuesTest {
  private static final String MEMBERS =
      """
      regent.member = b
      regent.members = [
        {name = a, role = data, host = 127.0.0.1}, {name = b, role = data, host = 127.0.0.2}
        {name = c, role = arbiter, host = 127.0.0.3}
      ]
      """;

  @TempDir private Path folder;

  private Path save(String line) throws IOException {
    return Files.writeString(folder.resolve("application.conf"), MEMBERS + line + "\n");
  }

  private Config load(String line) throws IOException {
    return SettingsReader.loadOther(save(line), ConfigFactory.empty());
  }

  @Test
  void aQuotedListKeepsItsMeaningAtStartupAndIsRejectedByAReload() throws IOException {
    Config config = load("regent.postgres.settings.search_path = \"'app', 'public'\"");

    assertThat(SettingsReader.read(config).postgres().own())
        .containsEntry("search_path", "'app', 'public'");
    assertThatThrownBy(() -> SettingsReader.readStrictly(config))
        .hasMessageContainingAll("search_path", "application.conf:6", "\"app, public\"");
  }

  @Test
  void quotesThatBelongToTheValueCauseNoWarning() throws IOException {
    Config config =
        load(
            """
            regent.postgres.settings {
              log_line_prefix = "'%u' %m"
              search_path = "'app, public'"
              archive_command = "'/my tools/push' # '%p'"
            }
            """);
    assertThat(SettingsReader.warnings(config)).isEmpty();
  }

  @Test
  void aLongValueIsRejectedByAReloadWithTheLimit() throws IOException {
    for (String line :
        List.of(
            "regent.postgres.settings.event_source = " + "x".repeat(200_000),
            "regent.postgres.hba = [\"host a b all ldap%s\"]".formatted(" a=b".repeat(20_000)))) {
      Config config = load(line);
      assertThat(SettingsReader.read(config).members()).hasSize(3);
      assertThatThrownBy(() -> SettingsReader.readStrictly(config))
          .hasMessageContainingAll("application.conf:6", "8000")
          .hasMessageNotContaining("xxx");
    }
  }

  @Test
  void aHugeSizeIsRejectedWithoutComputingIt() throws IOException {
    Config config = load("regent.replication.maximum-lag = \"1e99999999MB\"");
    assertThatThrownBy(() -> SettingsReader.read(config)).hasMessageContaining("a size");
  }

  @Test
  void aDeeplyNestedLineIsNamedAndCommandsStillFindTheMembers() throws IOException {
    Path file = save("regent.postgres.hba = " + "[".repeat(3999) + "]".repeat(3999));

    SettingsReader.Lenient read =
        SettingsReader.readLeniently(() -> SettingsReader.loadOwn(Optional.of(file)));

    assertThat(read.mistake().orElseThrow()).contains("application.conf:6", "32 levels");
    assertThat(read.settings().members()).hasSize(3);
  }

  @Test
  void everyOtherKindOfDeepNestingIsRejectedWithTheLimit() throws IOException {
    Files.writeString(folder.resolve("deep.conf"), "a = " + "[".repeat(50_000));
    for (String line :
        List.of(
            "include \"deep.conf\"",
            "regent.postgres.hba = " + "[\n".repeat(40) + "]".repeat(40),
            "regent.postgres.hba = " + "[\n".repeat(50_000) + "]".repeat(50_000),
            "regent.postgres.settings" + ".a".repeat(40) + " = 1",
            "regent.postgres.settings" + ".a".repeat(20_000) + " = 1")) {
      assertThatThrownBy(() -> load(line))
          .isInstanceOf(SettingsException.class)
          .hasMessageContainingAll("application.conf", "32 levels");
    }
  }
}
