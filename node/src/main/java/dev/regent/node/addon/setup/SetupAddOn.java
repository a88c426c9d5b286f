package dev.regent.node.addon.setup;

import com.typesafe.config.Config;
import dev.regent.node.addon.api.AddOn;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Adds the command {@code regent setup} to Regent. */
public final class SetupAddOn implements AddOn {
  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(Map.entry("setup", SetupCommand::new));
  }
}
