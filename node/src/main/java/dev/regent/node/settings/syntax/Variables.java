package dev.regent.node.settings.syntax;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigResolveOptions;
import com.typesafe.config.ConfigResolver;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import org.jspecify.annotations.Nullable;

/**
 * Substitutes environment variables. An empty {@code REGENT_…} variable counts as unset, as it does
 * in docker-compose.yml.
 */
public record Variables(ConfigObject environment) implements ConfigResolver {
  public Config resolve(Config config) {
    if (environment.keySet().stream().noneMatch(this::countsAsUnset)) {
      return config.resolve();
    }
    try {
      return config.resolve(ConfigResolveOptions.noSystem().appendResolver(this));
    } catch (ConfigException.UnresolvedSubstitution e) {
      return config.resolve(); // ${NAME} without a question mark needs a value, even an empty one.
    }
  }

  @Override
  public @Nullable ConfigValue lookup(String path) {
    // In a file that is included inside a block, the path starts with the name of that block.
    String name = ConfigUtil.splitPath(path).getLast();
    return countsAsUnset(name) ? null : environment.get(name);
  }

  @Override
  public ConfigResolver withFallback(ConfigResolver fallback) {
    return this; // This is the only resolver.
  }

  private boolean countsAsUnset(String name) {
    ConfigValue value = name.startsWith("REGENT_") ? environment.get(name) : null;
    return value != null && value.unwrapped().toString().isBlank();
  }
}
