package dev.regent.node.addon.backup.rollback;

import dev.regent.node.addon.backup.catalog.BackupException;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.cli.command.MemberAddresses;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.node.disk.VersionFile;
import dev.regent.node.postgres.directory.RestoreFolder;
import dev.regent.node.postgres.directory.RestoreFolder.Founding;
import dev.regent.node.postgres.roles.Passwords;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.MemberClient;
import dev.regent.protocol.status.ClusterStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * Restores a backup on a machine that has no cluster yet. The node then creates the cluster from
 * the restored database instead of an empty one.
 */
public final class NewClusterRestore {
  private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

  private final NodeSettings settings;
  private final Dialog dialog;

  public NewClusterRestore(BackupSettings backup, Dialog dialog) {

    this.settings = backup.node();
    this.dialog = dialog;
  }

  /** Whether this member has no database, and its node is not running. */
  public boolean applies() {
    return !VersionFile.existsIn(data()) && new ClusterWatch(settings, dialog).status().isEmpty();
  }

  private Path data() {
    return settings.postgres().dataDirectory().toAbsolutePath().normalize();
  }

  /**
   * Keeps the node from creating an empty cluster. Call this before anything that may fail, because
   * a script may start the members regardless of the command's exit status.
   */
  public void begin() throws IOException {
    requireNewCluster();
    try (Workspace workspace = new Workspace(settings)) {
      workspace.folder.founding(Founding.PENDING);
    }
  }

  private void requireNewCluster() throws IOException {
    if (!settings.founder().equals(settings.me())) {
      throw new BackupException(
          ("this member has no database, and its node is not running. To create a cluster from a"
                  + " backup, run this command on %s before you start any member")
              .formatted(settings.founder().name()));
    }
    // A witness record normally shows that this member belongs to a cluster. While a restore is
    // incomplete, the record proves nothing: a node that was started in the meantime refuses to
    // run, but still writes an empty record.
    boolean hasRecord =
        Files.exists(settings.witnessDirectory().resolve("record.json"))
            && new RestoreFolder(data()).founding() == Founding.NONE;
    boolean othersKnowCluster =
        MemberAddresses.first(
                    MemberHttp.of(settings).status(STATUS_TIMEOUT),
                    MemberAddresses.configured(settings))
                instanceof MemberClient.Answer.Received<ClusterStatus> answer
            && answer.document().cluster().equals(settings.cluster())
            && answer.document().clusterState().isPresent();
    if (hasRecord || othersKnowCluster) {
      throw new BackupException(
          "this member belongs to an existing cluster: start its node, and run the command again."
              + " If the cluster's data is lost, follow \"Restore on new machines\" in"
              + " docs/backup/cluster-restore.md");
    }
  }

  /** Restores the database, and lets the node create the cluster from it. */
  public StagedRestore run(Repository repository, RestoreRequest request)
      throws IOException, InterruptedException {
    try (Workspace workspace = new Workspace(settings)) {
      StagedRestore staged =
          new Staging(repository, dialog).run(workspace, request, Passwords.ROLES);
      staged.describe(dialog);
      if (!repository.settings().isReadOnly()) {
        dialog.tell(Staging.TAKEOVER_WARNING);
      }
      if (!dialog.confirm("Create the cluster from this database?")) {
        throw new BackupException(
            "not confirmed, so the node does not start. Repeat the command with --yes or with"
                + " another time, or run regent restore --cancel");
      }
      workspace.folder.founding(Founding.CONFIRMED);
      return staged;
    }
  }
}
