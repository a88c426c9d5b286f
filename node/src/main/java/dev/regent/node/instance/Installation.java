package dev.regent.node.instance;

import dev.regent.node.api.ServerExtension;
import dev.regent.node.instance.process.Initdb;
import dev.regent.node.instance.wal.SavedWal;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.Secrets;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.ForeignFiles;
import dev.regent.node.postgres.directory.OperatorFiles;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.InstalledVersions;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.values.Upstream;
import dev.regent.node.settings.PostgresSettings;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * A member's data directory, its configuration files and PostgreSQL's programs.
 *
 * @param commands runs the programs that are killed when the server stops
 * @param extensions the add-ons' extensions of this server
 */
record Installation(
    MemberId me,
    DataFolder folder,
    SavedWal savedWal,
    HistoryEntries history,
    Configuration configuration,
    Secrets secrets,
    InstalledVersions versions,
    Commands commands,
    List<ServerExtension> extensions) {

  static Installation of(MemberId me, PostgresSettings settings, List<Upstream> peers) {
    Path data = settings.dataDirectory().toAbsolutePath().normalize();
    Configuration configuration = new Configuration(me, settings, peers);
    Secrets secrets = new Secrets(settings.secrets(), data);
    InstalledVersions versions = new InstalledVersions(settings.binaries(), data);
    HistoryEntries history = new HistoryEntries();
    SavedWal savedWal = new SavedWal(data);
    savedWal.folders().onChange(history);
    configuration.keptFiles().onChange(history);
    return new Installation(
        me,
        new DataFolder(me, data, versions),
        savedWal,
        history,
        configuration,
        secrets,
        versions,
        versions.commands(),
        new CopyOnWriteArrayList<>());
  }

  Path data() {
    return folder.data;
  }

  ForeignFiles foreignFiles() {
    return new ForeignFiles(data(), configuration.keptFiles());
  }

  OperatorFiles operatorFiles() {
    return new OperatorFiles(data(), configuration.keptFiles());
  }

  /** Returns the current settings. */
  PostgresSettings settings() {
    return configuration.settings();
  }

  RolesAndDatabases rolesAndDatabases() {
    return new RolesAndDatabases(secrets, new SingleUser(commands));
  }

  Bootstrap bootstrap() {
    Initdb initdb = new Initdb(commands, secrets.superuserFile());
    return new Bootstrap(me, folder, configuration, commands, initdb, rolesAndDatabases());
  }
}
