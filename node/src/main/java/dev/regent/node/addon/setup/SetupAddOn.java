package dev.regent.node.addon.setup;

import com.typesafe.config.Config;
import dev.regent.node.api.AddOn;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * Adds the command {@code regent setup} to Regent.
 *
 * @param addOns all add-ons, because each validates its own part of a member's configuration
 */
public record SetupAddOn(Supplier<List<AddOn>> addOns) implements AddOn {

  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(Map.entry("setup", () -> new SetupCommand(addOns.get())));
  }
}
