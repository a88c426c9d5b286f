package dev.regent.node.cli.config;

import dev.regent.node.settings.cluster.AllowedSettings;
import dev.regent.node.settings.cluster.SettingKeys;
import java.util.Iterator;

/** The keys that the shell's completion offers. They do not include PostgreSQL's parameters. */
final class Keys implements Iterable<String> {
  static final String DESCRIPTION =
      "A Regent setting such as timing.lease, or a PostgreSQL parameter such as work_mem.";

  @Override
  public Iterator<String> iterator() {
    return SettingKeys.declared().stream()
        .filter(key -> AllowedSettings.objection(key).isEmpty())
        .iterator();
  }
}
