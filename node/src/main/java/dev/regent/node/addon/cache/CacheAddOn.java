package dev.regent.node.addon.cache;

import com.typesafe.config.Config;
import dev.regent.node.addon.api.AddOn;
import dev.regent.node.addon.api.MemberContext;
import dev.regent.node.addon.api.MemberExtension;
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
        : new OnArbiter();
  }

  /** An arbiter does not use the settings, so a change does not require its restart. */
  private static final class OnArbiter implements MemberExtension {
    @Override
    public boolean isReloadable(String key) {
      return CacheSettings.contains(key);
    }
  }
}
