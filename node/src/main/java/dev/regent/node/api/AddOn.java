package dev.regent.node.api;

import com.typesafe.config.Config;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * An optional feature. {@code Main} lists the add-ons, and all other code knows only this
 * interface. Every command creates every add-on, so a constructor must do no work.
 */
public interface AddOn {
  /**
   * Returns the add-on's picocli subcommands by name, in the order of the help text. A supplier is
   * called only if its command is needed. To add an option to a built-in command, return a subclass
   * under the same name.
   *
   * @param configuration loads the configuration file, without applying {@link #configure}
   */
  default List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of();
  }

  /**
   * Validates the add-on's settings, and returns the configuration with the settings that the
   * add-on derives from them, such as {@code regent.postgres.settings.archive_command}. A node
   * calls this each time it reads its configuration. The members of a shared arbiter do not call
   * it.
   *
   * @throws SettingsException if a setting is invalid
   */
  default Config configure(Config configuration) {
    return configuration;
  }

  /** Creates the add-on's part of a member. Called once, before the member's actors start. */
  default MemberExtension extend(MemberContext member) {
    return MemberExtension.NONE;
  }

  /** Returns a supplier that loads the configuration and passes it through every add-on. */
  static Supplier<Config> configured(List<AddOn> addOns, Supplier<Config> configuration) {
    return () -> {
      Config config = configuration.get();
      for (AddOn addOn : addOns) {
        config = addOn.configure(config);
      }
      return config;
    };
  }
}
