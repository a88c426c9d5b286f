package dev.regent.node.settings.cluster;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigParseOptions;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigSyntax;
import com.typesafe.config.ConfigValueFactory;
import dev.regent.node.disk.Durable;
import dev.regent.node.disk.StoredFormat;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.syntax.ValueLimits;
import dev.regent.protocol.messages.ClusterSetting;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * A member's copy of the cluster settings, as JSON in the witness directory. The file does not
 * exist until the first change. It is parsed with the configuration library, because every command
 * reads it, and loading Jackson would slow down the commands that do not need it.
 */
public record ClusterSettingsFile(Path path) {
  private static final String NAME = "cluster-settings.json";
  private static final String SETTINGS = "settings";
  private static final String VALUE = "value";

  public static ClusterSettingsFile in(Path witnessDirectory) {
    return new ClusterSettingsFile(witnessDirectory.resolve(NAME));
  }

  /**
   * Reads the file. Blocks.
   *
   * @throws SettingsException if the file is unreadable or damaged, or has a later format
   */
  public ClusterSettings read() {
    if (!Files.exists(path)) {
      return ClusterSettings.NONE;
    }
    try {
      StoredFormat.verify(List.of(path));
      String text = Files.readString(path);
      if (ValueLimits.isTooDeep(text)) {
        throw new IOException(ValueLimits.TOO_DEEP);
      }
      Config file =
          ConfigFactory.parseString(
              text, ConfigParseOptions.defaults().setSyntax(ConfigSyntax.JSON));
      return new ClusterSettings(
          file.getConfigList(SETTINGS).stream().map(ClusterSettingsFile::change).toList());
    } catch (IllegalStateException | UncheckedIOException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    } catch (IOException | ConfigException | IllegalArgumentException e) {
      throw new SettingsException(
          ("the cluster settings in %s are damaged or unreadable: restart the node, which sets that"
                  + " file aside and receives the settings from the other members")
              .formatted(path));
    }
  }

  /** Sets the file aside if it is damaged, and returns whether it was. A later format stays. */
  public boolean setAsideIfDamaged() throws IOException {
    try {
      StoredFormat.verify(List.of(path));
      var unused = Files.isReadable(path) ? read() : ClusterSettings.NONE;
      return false;
    } catch (IllegalStateException | UncheckedIOException e) {
      return false;
    } catch (SettingsException e) {
      LoggerFactory.getLogger(ClusterSettingsFile.class)
          .warn(
              "the cluster settings are damaged, and were moved to {}. This member receives them again from the other members",
              Durable.setAside(path));
      return true;
    }
  }

  private static ClusterSetting change(Config entry) {
    return new ClusterSetting(
        entry.getString("key"),
        entry.hasPath(VALUE) ? Optional.of(entry.getString(VALUE)) : Optional.empty(),
        entry.getLong("version"),
        entry.getLong("replaces"),
        new MemberId(entry.getString("member")));
  }

  /** Replaces the file durably. Blocks. */
  public void write(ClusterSettings settings) throws IOException {
    List<Map<String, Object>> entries =
        settings.changes().stream().map(ClusterSettingsFile::entry).toList();
    Files.createDirectories(path.resolveSibling(""));
    Durable.write(
        path,
        ConfigValueFactory.fromMap(Map.of(SETTINGS, entries))
            .render(ConfigRenderOptions.concise().setFormatted(true)));
  }

  private static Map<String, Object> entry(ClusterSetting change) {
    Map<String, Object> entry = new HashMap<>();
    entry.put("key", change.key());
    change.value().ifPresent(value -> entry.put(VALUE, value));
    entry.put("version", change.version());
    entry.put("replaces", change.replaces());
    entry.put("member", change.member().name());
    return entry;
  }
}
