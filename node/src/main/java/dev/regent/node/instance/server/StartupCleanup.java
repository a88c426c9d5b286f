package dev.regent.node.instance.server;

import dev.regent.node.instance.inspection.Inspection;
import dev.regent.node.instance.process.Postmaster;
import dev.regent.node.postgres.directory.CopyFile;
import dev.regent.node.postgres.directory.DataFolder;
import dev.regent.node.postgres.programs.Processes;
import dev.regent.node.postgres.values.PostgresException;
import java.nio.file.Path;
import java.util.List;

/** Cleans up after an earlier run of this node: processes first, then directories. */
public record StartupCleanup(DataFolder folder, Postmaster postmaster) {
  /** Cleans up. Idempotent; does nothing while this node's own server runs. */
  public void run() throws Exception {
    if (postmaster.runs()) {
      return;
    }
    folder.restoreModes();
    if (new Inspection(folder)
        .isOwn()) { // S13: a server in a directory that does not belong to Regent is not touched.
      postmaster.endOrphans();
    }
    for (Path side :
        List.of(folder.side.initdb, folder.side.clone, folder.side.rewind, folder.side.upgrade)) {
      Processes.end(side);
    }
    folder.side.restore();
    folder.prepareWal();
    folder.copyFile().settle(CopyFile.boot());
  }

  /**
   * Cleans up when the node starts. A data directory that was restored from a backup gets a new
   * copy id before the old id can be used.
   */
  public void runAtFirst() throws Exception {
    run();
    if (!postmaster.runs()) {
      folder.renewRestored();
    }
  }

  /** Cleans up before work that needs a stopped server. Fails if it runs. */
  public void runWithoutServer() throws Exception {
    run();
    if (postmaster.runs()) {
      throw new PostgresException("this member's PostgreSQL is still running");
    }
  }
}
