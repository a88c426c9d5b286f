package dev.regent.node.settings.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import dev.regent.node.observation.status.Statuses;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverlayTest {
  @TempDir Path folder;

  private Config files(String text) {
    return ConfigFactory.parseString(
            text + "\nregent.witness.directory = \"" + folder + "\"",
            ConfigParseOptions.defaults().setOriginDescription("application.conf"))
        .withFallback(Statuses.config(1));
  }

  @Test
  void anErrorKnowsWhetherAClusterSettingCausedIt() {
    Config stored = Overlay.with(files(""), Map.of("timing.lease", "soon"));
    Config written = files("regent.timing.lease = \"regent config set\"");

    assertThatThrownBy(() -> SettingsReader.read(stored))
        .isInstanceOfSatisfying(
            SettingsException.class, it -> assertThat(it.hasValueFrom(Overlay.ORIGIN)).isTrue());
    assertThatThrownBy(() -> SettingsReader.read(written))
        .isInstanceOfSatisfying(
            SettingsException.class, it -> assertThat(it.hasValueFrom(Overlay.ORIGIN)).isFalse());
  }

  @Test
  void aClusterSettingOverridesTheFileHoweverItIsSpelledThere() {
    Config files =
        files(
            """
            regent.postgres.settings.Work_Mem = 4MB
            regent.postgres.settings.auto_explain {log_analyze = on, log_timing = on}
            regent.postgres.settings.jit = off
            """);
    Map<String, String> values =
        Map.of(
            "postgres.settings.work_mem", "8MB",
            "postgres.settings.auto_explain.log_timing", "off",
            "postgres.settings.jit", "off",
            "postgres.clients", "[\"10.0.0.0/8\"]",
            "replication.strict", "true");

    NodeSettings settings = SettingsReader.readStrictly(Overlay.with(files, values));

    assertThat(settings.postgres().own())
        .containsEntry("work_mem", "8MB")
        .containsEntry("auto_explain.log_timing", "off")
        .containsEntry("auto_explain.log_analyze", "on");
    assertThat(settings.postgres().clients().networks()).containsExactly("10.0.0.0/8");
    assertThat(settings.replication().strict()).isTrue();
    assertThat(Overlay.overridden(files, values))
        .isEqualTo(
            Map.of(
                "postgres.settings.work_mem", "4MB (application.conf:1)",
                "postgres.settings.auto_explain.log_timing", "on (application.conf:2)"));
  }

  @Test
  void storedValuesThatAreNotAllowedOrNotKnownHaveNoEffect() {
    Config files = files("");
    assertThat(
            Overlay.with(files, Map.of("hooks.start", "true", "timing.of-a-later-version", "1s")))
        .isSameAs(files);
    assertThat(Overlay.withStored(files)).isSameAs(files);
  }

  @Test
  void aDamagedOrNewerFileIsReportedAndCommandsStillFindTheirNode() throws Exception {
    Config files = files("");
    Path file = ClusterSettingsFile.in(folder).path();
    Files.writeString(file, "{\"settings\": [");
    SettingsReader.Lenient lenient = SettingsReader.readLeniently(() -> Overlay.withStored(files));
    assertThat(lenient.mistake().orElse("")).contains(file + " are damaged", "restart the node");
    assertThat(lenient.settings().witnessDirectory()).isEqualTo(folder);

    Files.writeString(file, "regent-format 2 0.9\n");
    assertThatThrownBy(() -> Overlay.withStored(files)).hasMessageContaining("Regent 0.9 or later");
  }
}
