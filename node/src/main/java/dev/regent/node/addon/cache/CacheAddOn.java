package dev.regent.node.addon.cache;

import com.typesafe.config.Config;
import dev.regent.node.api.AddOn;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import dev.regent.node.settings.AddOnSettings;

/** Adds cache warming to Regent. */
public final class CacheAddOn implements AddOn {
  @Override
  public Config configure(Config configuration) {
    return AddOnSettings.check(configuration, "cache", CacheSettings::from);
  }

  @Override
  public MemberExtension extend(MemberContext member) {
    return member.server().isPresent()
        ? new CacheExtension(member, member.server().get())
        : MemberExtension.NONE;
  }
}
