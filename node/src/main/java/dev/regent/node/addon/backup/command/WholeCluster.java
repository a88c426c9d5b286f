package dev.regent.node.addon.backup.command;

import com.fasterxml.jackson.annotation.JsonUnwrapped;
import dev.regent.node.addon.backup.repository.BackupSettings;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.addon.backup.rollback.ClusterRestore;
import dev.regent.node.addon.backup.rollback.Dialog;
import dev.regent.node.addon.backup.rollback.NewClusterRestore;
import dev.regent.node.addon.backup.rollback.RestoreEnding;
import dev.regent.node.addon.backup.rollback.RestoreRequest;
import dev.regent.node.addon.backup.rollback.StagedRestore;
import dev.regent.node.cli.command.CommandOutput;
import dev.regent.node.cli.command.Confirmation;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import java.io.IOException;
import java.time.Instant;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Model.CommandSpec;

/** Runs the forms of {@code regent restore} that change the cluster, and prints their results. */
record WholeCluster(RepositoryCommand command, CommandSpec spec, boolean json, boolean yes)
    implements Dialog {
  @Override
  public void tell(String sentence) {
    command.progress(sentence);
  }

  /**
   * Asks the operator for confirmation. With {@code --json}, no question is printed, because
   * standard output must contain only the result.
   */
  @Override
  public boolean confirm(String question) {
    return yes || (!json && Confirmation.ask(spec, question + " Type yes:").equals("yes"));
  }

  /**
   * Restores the cluster. On new machines, this method first tells the node to wait for a restore,
   * and parses the target only afterwards. Otherwise a mistyped target would leave the node free to
   * create an empty cluster.
   */
  int restore(RestoreTarget target, Set<String> ignoredDatabases)
      throws IOException, InterruptedException {
    BackupSettings settings = command.backupSettings();
    NewClusterRestore newCluster = new NewClusterRestore(settings, this);
    if (newCluster.applies()) {
      newCluster.begin();
      Optional<Instant> time = target.parse();
      Repository repository = Repository.of(settings);
      StagedRestore staged =
          newCluster.run(
              repository,
              new RestoreRequest(
                  time,
                  () ->
                      target.isPosition()
                          ? target.plan(repository, repository.catalog(), this::tell)
                          : command.plan(repository.catalog(), time),
                  ignoredDatabases));
      return done(
          new Staged(staged, false),
          "Start all members. They create the cluster with the data as of %s."
              .formatted(staged.formattedTime()));
    }
    Optional<Instant> time = target.parse();
    Repository repository = Repository.of(settings);
    ClusterRestore.Result result =
        new ClusterRestore(repository, this)
            .run(
                new RestoreRequest(time, () -> target.plan(command, repository), ignoredDatabases));
    int status =
        done(
            new Switched(
                result.restore(), true, result.primary(), result.inSync(), result.newBackup()),
            ("%s serves clients with the data as of %s.%nRun regent restore --finish to delete the"
                    + " old data, or regent restore --undo to return to it.")
                .formatted(result.primary(), result.restore().formattedTime()));
    return result.problem().map(problem -> ExitStatus.notDone(spec, problem)).orElse(status);
  }

  int undo(Set<String> off) throws IOException, InterruptedException {
    RestoreEnding.Result result = ending().undo(off);
    return done(
        new Undone(true, result.primary(), result.inSync()),
        "%s serves clients with the data from before the restore.".formatted(result.primary()));
  }

  int finish() throws IOException, InterruptedException {
    return done(
        new Finished(true),
        ending().finish()
            ? "The members are now deleting the data from before the restore."
            : "No data from before a restore is kept.");
  }

  int cancel() throws IOException, InterruptedException {
    return ending().cancel()
        ? done(new Cancelled(true), "The restore is cancelled.")
        : ExitStatus.notDone(
            spec,
            "no restore is waiting for a switch on this member: run the command where you started"
                + " the restore, or use --undo after a switch");
  }

  private RestoreEnding ending() throws IOException {
    return new RestoreEnding(command.backupSettings(), this);
  }

  private int done(Record document, String text) {
    CommandOutput.line(spec, json ? Json.line(document) : text);
    return ExitStatus.OK;
  }

  record Staged(@JsonUnwrapped StagedRestore restore, boolean switched) {}

  record Switched(
      @JsonUnwrapped StagedRestore restore,
      boolean switched,
      String primary,
      boolean inSync,
      Optional<String> newBackup) {}

  record Undone(boolean undone, String primary, boolean inSync) {}

  record Finished(boolean finished) {}

  record Cancelled(boolean cancelled) {}
}
