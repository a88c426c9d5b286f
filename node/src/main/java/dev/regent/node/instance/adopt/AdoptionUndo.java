package dev.regent.node.instance.adopt;

import dev.regent.node.disk.Durable;
import dev.regent.node.disk.Folders;
import dev.regent.node.instance.inspection.AdoptionObstacles;
import dev.regent.node.postgres.config.FormerConfiguration;
import dev.regent.node.postgres.directory.AdoptionMark;
import dev.regent.node.postgres.roles.RolesAndDatabases;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/**
 * Reverts an adoption. This is possible only as long as no client can have written to the database.
 * The adoption mark is removed last, so an interrupted undo can be repeated.
 */
record AdoptionUndo(Path data, RolesAndDatabases rolesAndDatabases) {
  void run() throws IOException, InterruptedException {
    AdoptionMark mark = new AdoptionMark(data);
    List<String> statements = mark.undo();
    Durable.delete(data.resolve("postmaster.pid")); // A killed server leaves this file behind.
    if (!statements.isEmpty() || !AdoptionObstacles.isForAStandby(data)) {
      Durable.delete(data.resolve("standby.signal")); // Regent starts every server as a standby.
      // This also recovers a killed server and shuts it down cleanly.
      rolesAndDatabases.undo(data, statements);
    }
    new FormerConfiguration(data).restoreOriginals();
    removeOwn(Set.of(AdoptionMark.NAME, FormerConfiguration.FOLDER));
    removeOwn(Set.of(AdoptionMark.NAME));
    mark.remove();
  }

  private void removeOwn(Set<String> except) throws IOException {
    for (Path each : Folders.list(data, "regent.*")) {
      if (!except.contains(String.valueOf(each.getFileName()))) {
        Durable.deleteTree(each);
      }
    }
  }
}
