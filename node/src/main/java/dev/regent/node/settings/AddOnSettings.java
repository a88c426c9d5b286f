package dev.regent.node.settings;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads an add-on's block of the configuration. The block must be declared in reference.conf, so
 * that {@code SettingsReader} does not report it as unknown.
 */
public final class AddOnSettings {
  /** The block of a configuration in which {@link #check} leaves the warnings, by add-on. */
  static final String WARNINGS = "regent-add-on-warnings";

  /** The origin of a value that an add-on computes is this prefix and the key of its source. */
  public static final String DERIVED_FROM = "derived from ";

  private AddOnSettings() {}

  /**
   * Reads the block {@code regent.NAME}.
   *
   * @throws SettingsException listing every unknown key and invalid value in the block
   */
  public static <T> T read(Config config, String name, Function<Section, T> reader) {
    return read(config, name, reader, new Problems());
  }

  /**
   * Validates the block like {@link #read}, and returns the configuration with the block's
   * warnings. {@link SettingsReader#warnings} includes them, although it does not know the add-ons.
   */
  public static Config check(Config config, String name, Function<Section, ?> reader) {
    Problems problems = new Problems();
    var unused = read(config, name, reader, problems);
    List<List<String>> warnings =
        problems.warnings().stream().map(it -> List.of(it.text(), it.withoutQuotation())).toList();
    return warnings.isEmpty()
        ? config
        : config.withValue(WARNINGS + "." + name, ConfigValueFactory.fromIterable(warnings));
  }

  /** Returns the warnings that {@link #check} has left in the configuration. */
  static List<Mistake> warnings(Config config) {
    List<Mistake> warnings = new ArrayList<>();
    if (config.hasPath(WARNINGS)) {
      for (ConfigValue ofAddOn : config.getObject(WARNINGS).values()) {
        for (ConfigValue each : (ConfigList) ofAddOn) {
          List<Object> texts = ((ConfigList) each).unwrapped();
          warnings.add(new Mistake(texts.getFirst().toString(), texts.getLast().toString()));
        }
      }
    }
    return warnings;
  }

  private static <T> T read(
      Config config, String name, Function<Section, T> reader, Problems problems) {
    Section block = Section.of(config, problems).section("regent").section(name);
    T settings = reader.apply(block);
    block.rejectUnknownKeys();
    problems.throwIfInvalid();
    return settings;
  }
}
