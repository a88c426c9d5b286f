package dev.regent.node.addon.pooler;

import com.typesafe.config.Config;
import dev.regent.node.addon.pooler.pgbouncer.PoolerCommand;
import dev.regent.node.addon.pooler.polling.PoolerExtension;
import dev.regent.node.addon.pooler.proxy.ProxyCommand;
import dev.regent.node.api.AddOn;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Adds the connection pooler and the TCP proxy to Regent, and the route that they poll. */
public final class PoolerAddOn implements AddOn {
  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(Map.entry("proxy", ProxyCommand::new), Map.entry("pooler", PoolerCommand::new));
  }

  @Override
  public MemberExtension extend(MemberContext member) {
    return new PoolerExtension(member);
  }
}
