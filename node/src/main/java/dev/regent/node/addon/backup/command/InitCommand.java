package dev.regent.node.addon.backup.command;

import com.typesafe.config.Config;
import dev.regent.node.addon.backup.repository.LiveCluster;
import dev.regent.node.addon.backup.repository.PrimaryTask;
import dev.regent.node.addon.backup.repository.Repository;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.MemberHttp;
import dev.regent.protocol.status.MemberRow;
import java.io.IOException;
import java.util.function.Supplier;
import picocli.CommandLine.Command;

/** Makes the cluster accept a repository that is not the one that it has used. */
@Command(
    name = "init",
    description = {
      "Starts again with the repository that is now at regent.backup.repository.",
      "A cluster remembers its repository. If that is missing or was replaced, the cluster keeps its"
          + " WAL and waits for it. Run this command only if the repository is permanently lost. It"
          + " creates the stanza if there is none, and deletes nothing."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on a member that has a database. A new cluster does not need it.",
      "Exit status: 0 the cluster uses the repository, 1 it does not."
    })
final class InitCommand extends RepositoryCommand {
  InitCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws IOException, InterruptedException {
    Repository repository = repository();
    requireOwn(repository);
    MemberRow primary = LiveCluster.primary(LiveCluster.status(repository));
    var unused =
        new PrimaryTask(PrimaryTask.INIT, "")
            .in(repository.settings())
            .runOn(primary, MemberHttp.ofOperator(repository.settings().node()), this::progress);
    printJson(new Initialized(repository.toString()));
    say(
        "The cluster uses the repository %s. If it needs a new backup, wait for the schedule or run %s."
            .formatted(repository, repository.settings().command("backup")));
    return ExitStatus.OK;
  }

  /** The output of {@code --json}. */
  record Initialized(String repository) {}
}
