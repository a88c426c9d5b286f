package dev.regent.node.addon.upgrade;

import com.typesafe.config.Config;
import dev.regent.node.addon.upgrade.cli.UpgradeCommand;
import dev.regent.node.api.AddOn;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Adds major version upgrades to Regent. */
public final class UpgradeAddOn implements AddOn {
  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(Map.entry("upgrade", () -> new UpgradeCommand(configuration)));
  }

  @Override
  public MemberExtension extend(MemberContext member) {
    return new UpgradeExtension(member);
  }
}
