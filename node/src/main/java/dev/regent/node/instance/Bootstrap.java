package dev.regent.node.instance;

import dev.regent.node.instance.copy.RestoreSwitch;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.InitScripts;
import dev.regent.node.instance.process.Initdb;
import dev.regent.node.instance.roles.ImageUser;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.config.ScriptEdits;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.programs.Commands;
import dev.regent.node.postgres.programs.SingleUser;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.settings.ImageVariables;
import dev.regent.protocol.values.MemberId;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the database of a new cluster. The database is empty, unless {@code regent restore} has
 * prepared a backup for the new cluster.
 */
record Bootstrap(
    MemberId me,
    DataFolder folder,
    Configuration configuration,
    Commands commands,
    Initdb initdb,
    RolesAndDatabases rolesAndDatabases) {
  private static final Logger LOG = LoggerFactory.getLogger(Bootstrap.class);

  /**
   * PostgreSQL's usual defaults for the WAL size. They are set explicitly, because initdb would
   * otherwise scale both settings with the WAL segment size.
   */
  private static final String SIZES = "\nmax_wal_size = 1GB\nmin_wal_size = 80MB\n";

  DataDirectory.Present run() throws Exception {
    return run(new ImageVariables(System.getenv()), InitScripts.FOLDER);
  }

  /**
   * Creates the database system, using the environment variables and init scripts of the official
   * PostgreSQL Docker image.
   */
  DataDirectory.Present run(ImageVariables variables, Path scripts) throws Exception {
    if (!folder.isAbsent()) {
      throw new PostgresException(folder.data + " is not empty");
    }
    if (new RestoreFolder(folder.data).founding() == RestoreFolder.Founding.CONFIRMED) {
      return new RestoreSwitch(me, folder).found();
    }
    ImageUser user = new ImageUser(variables);
    variables.unsupported().forEach(LOG::warn);
    variables.overriddenArguments().forEach(LOG::warn);
    folder.side.clearInitdb();
    Path side = folder.side.initdb;
    configuration.forgetFiles(side);
    int majorVersion = folder.binariesMajorVersion();
    initdb.run(side, majorVersion, variables.initdbArguments());
    Files.writeString(side.resolve("postgresql.conf"), SIZES, StandardOpenOption.APPEND);
    // The configuration is written before the server's first start, so that pg_control records
    // Regent's values of max_connections and the other limits that a standby must match.
    configuration.changeRuntime(side, old -> RuntimeSettings.EMPTY);
    configuration.generate(side, majorVersion, Map.of());
    rolesAndDatabases.fresh(side, majorVersion);
    user.create(new SingleUser(commands), side);
    ScriptEdits edits = new ScriptEdits(side);
    new InitScripts(commands, scripts).run(side, variables);
    edits.warnings().forEach(LOG::warn);
    new CopyFile(me, side).write(CopyFile.fresh(me));
    ControlFile.of(side); // Validate pg_control before moving the directory into place.
    folder.side.adoptInitdb();
    return new Inspection(folder).present();
  }
}
