package dev.regent.node.settings;

import com.typesafe.config.Config;
import java.util.function.Function;

/**
 * Reads an add-on's block of the configuration. The block must be declared in reference.conf, so
 * that {@code SettingsReader} does not report it as unknown.
 */
public final class AddOnSettings {
  private AddOnSettings() {}

  /**
   * Reads the block {@code regent.NAME}.
   *
   * @throws SettingsException listing every unknown key and invalid value in the block
   */
  public static <T> T read(Config config, String name, Function<Section, T> reader) {
    Problems problems = new Problems();
    Section block = Section.of(config, problems).section("regent").section(name);
    T settings = reader.apply(block);
    block.rejectUnknownKeys();
    problems.throwIfInvalid();
    return settings;
  }
}
