package dev.regent.node.instance.copy;

import dev.regent.node.disk.Durable;
import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.postgres.directory.ControlFile;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.directory.Placement;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.directory.RestoreMark;
import dev.regent.node.postgres.values.DataDirectory;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.protocol.values.MemberId;
import java.io.IOException;
import java.nio.file.Files;
import java.util.Map;
import java.util.Optional;

/**
 * Switches this member's data directory to the database that {@code regent restore} has prepared.
 */
public final class RestoreSwitch {
  private final MemberId me;
  private final DataFolder folder;
  private final RestoreFolder restore;

  /** The system identifier that the operator's command named. */
  private volatile String wanted = "";

  public RestoreSwitch(MemberId me, DataFolder folder) {
    this.me = me;
    this.folder = folder;
    this.restore = new RestoreFolder(folder.data);
  }

  /**
   * Checks the restored database, and writes a {@link RestoreMark} into it. The mark contains the
   * system identifier of the database from before the restore. Each member keeps its data directory
   * of that older database, so that the restore can be undone.
   */
  public void prepare(String systemId, String keptSystemId)
      throws IOException, InterruptedException {
    new Placement(folder.data).require();
    wanted = systemId;
    var unused = inspect();
    new RestoreMark(restore.ready).set(keptSystemId);
  }

  /** Describes the restored database. Fails if another restore has replaced it meanwhile. */
  public DataDirectory.Present inspect() throws IOException, InterruptedException {
    if (!Files.isDirectory(restore.ready)
        || !ControlFile.of(restore.ready).systemId().equals(wanted)) {
      throw new PostgresException(
          "%s does not have the restored database %s: run regent restore again"
              .formatted(me, wanted));
    }
    return new DataDirectory.Present(
        wanted,
        folder.checkVersion(restore.ready),
        new CopyFile(me, restore.ready).read(),
        ControlFile.of(restore.ready).timeline(),
        Optional.empty(),
        Map.of());
  }

  /** Replaces the data directory with the restored database. The server must be stopped. */
  public DataDirectory.Present use() throws IOException, InterruptedException {
    var unused = inspect();
    folder.side.adoptRestored(restore.ready);
    return new Inspection(folder).present();
  }

  /** Makes the restored database the first data directory of a new cluster. */
  public DataDirectory.Present found() throws IOException, InterruptedException {
    Durable.rename(restore.ready, folder.side.data);
    Durable.deleteTree(restore.root);
    return new Inspection(folder).present();
  }
}
