package dev.regent.node.instance.adopt;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.postgres.config.Configuration;
import dev.regent.node.postgres.config.RuntimeSettings;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adopts an existing data directory in place as the database of a cluster's first primary. The
 * directory must have been marked by {@code regent adopt}.
 *
 * <p>The original configuration is saved first and the copy id is written last, so an interrupted
 * adoption can simply be repeated. The marker file ({@link AdoptionMark}) records how to undo the
 * changes to roles and databases, and stays until the first promotion.
 */
public record Adoption(
    MemberId me,
    DataFolder folder,
    Configuration configuration,
    InheritedSettings inheritedSettings,
    RolesAndDatabases rolesAndDatabases) {
  private static final Logger LOG = LoggerFactory.getLogger(Adoption.class);

  public DataDirectory.Present run() throws IOException, InterruptedException {
    Path data = folder.data;
    DataDirectory found = new Inspection(folder).inspect();
    if (!(found instanceof DataDirectory.Adoptable adoptable) || adoptable.standbys()) {
      throw new PostgresException("%s cannot be adopted as it is: %s".formatted(data, found));
    }
    inheritedSettings.take();
    // No server is running, so the lock file is stale. Its PID could now belong to a thread of this
    // process, which would prevent PostgreSQL from starting.
    Durable.delete(data.resolve("postmaster.pid"));
    // The configuration is written before the first start, so that pg_control records Regent's
    // values of max_connections and the related limits.
    configuration.changeRuntime(data, old -> RuntimeSettings.EMPTY);
    int majorVersion = folder.binariesMajorVersion();
    configuration.generate(data, majorVersion, ControlFile.of(data).limits());
    AdoptionMark mark = new AdoptionMark(data);
    // The undo statements are recorded only once. If they already exist, an interrupted adoption
    // may have changed the roles, so the original state can no longer be read from the database.
    if (mark.undo().isEmpty()) {
      mark.undoBy(rolesAndDatabases.undoing(data));
    }
    rolesAndDatabases.adopted(data, majorVersion);
    new CopyFile(me, data).write(CopyFile.fresh(me));
    LOG.info("adopted the database in {}, system identifier {}", data, adoptable.systemId());
    return new Inspection(folder).present();
  }
}
