package dev.regent.node.addon.backup;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.command.BackupCommand;
import dev.regent.node.addon.backup.command.RestoreCommand;
import dev.regent.node.addon.backup.member.BackupExtension;
import dev.regent.node.addon.backup.repository.BackupSection;
import dev.regent.node.api.AddOn;
import dev.regent.node.api.MemberContext;
import dev.regent.node.api.MemberExtension;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Adds backups and restores to Regent. */
public final class BackupAddOn implements AddOn {
  @Override
  public List<Map.Entry<String, Supplier<Object>>> commands(Supplier<Config> configuration) {
    return List.of(
        Map.entry("backup", () -> BackupCommand.withSubcommands(configuration)),
        Map.entry("restore", () -> new RestoreCommand(configuration)));
  }

  @Override
  public Config configure(Config configuration) {
    return BackupSection.withArchiving(configuration);
  }

  @Override
  public MemberExtension extend(MemberContext member) {
    return BackupExtension.of(member);
  }
}
