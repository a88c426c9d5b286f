package dev.regent.node.instance.adopt;

import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.server.SettingsTrial;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.config.FormerSettings;
import dev.regent.node.postgres.config.OfflineSettings;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.values.PostgresException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Takes over the configuration of an adopted database. Settings that Regent manages are overridden,
 * and all others are kept.
 */
public record InheritedSettings(DataFolder folder, Configuration configuration, Commands commands) {
  /** Returns a temporary copy of the database's configuration files. */
  ConfigurationCopy files() throws IOException, InterruptedException {
    return new ConfigurationCopy(folder.data, commands);
  }

  /** Describes the settings in these files that Regent overrides. */
  List<String> overridden(OfflineSettings files) throws IOException, InterruptedException {
    Map<String, String> staying = FormerSettings.staying(files);
    return FormerSettings.overridden(
        files, configuration.inForce(folder.data, folder.binariesMajorVersion(), staying));
  }

  /**
   * Tests the kept settings ({@code staying}) together with Regent's own settings. Returns the
   * reason why PostgreSQL would not start with them, or empty if it would start.
   */
  Optional<String> objection(ConfigurationCopy copy, Map<String, String> staying)
      throws IOException, InterruptedException {
    new FormerConfiguration(copy.folder).keep(staying);
    return new SettingsTrial(folder.data, configuration, commands)
        .objection(configuration.settings(), copy.folder);
  }

  /**
   * Saves the original configuration files, and generates {@code postgresql.conf} from them. This
   * method is idempotent.
   */
  void take() throws IOException, InterruptedException {
    FormerConfiguration former = new FormerConfiguration(folder.data);
    if (!former.isKept() && Configuration.isIn(folder.data)) {
      return; // A backup of a Regent member has only Regent's own files, which are regenerated.
    }
    if (!former.isKept()) {
      new Inspection(folder)
          .refuseForeignServer(); // A server may have been started there after this node started.
      try (ConfigurationCopy files = files()) {
        if (!files.refused.isEmpty()) {
          throw new PostgresException(
              "the configuration of the adopted database cannot be read: "
                  + String.join("; ", files.refused));
        }
        former.keep(FormerSettings.staying(files.settings));
      }
    }
    former.restoreMain();
  }
}
