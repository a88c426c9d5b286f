package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.instance.directory.DataMove;
import dev.regent.node.postgres.values.PostgresException;
import dev.regent.node.runtime.Failures;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.status.ClusterStatus;
import dev.regent.protocol.status.MemberRow;
import dev.regent.protocol.values.Member.Role;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Moves the data directory of a stopped member to another disk. */
@Command(
    name = "move-data",
    description = {
      "Moves this member's data directory to another disk.",
      "The command copies the database to DIRECTORY/pgdata, compares the copy with the original,"
          + " and replaces the data directory with a symbolic link to the copy. It keeps the"
          + " original, which you delete later.",
      "If DIRECTORY is the data directory itself, the files are only renamed into its subdirectory"
          + " pgdata. Use that for a database at the root of a mount point."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Run this command on the member's host while its node is stopped. On the primary, run regent"
          + " switchover before you stop the node.",
      "Exit status: 0 done, 1 refused or failed (the original is still in use), 2 wrong usage."
    })
final class MoveDataCommand extends ResultCommand {
  @Parameters(
      paramLabel = "DIRECTORY",
      description = "An existing directory that belongs to the node's user.")
  private Path destination = Path.of("");

  MoveDataCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    NodeSettings settings = settings();
    String me = settings.me().name().name();
    if (settings.me().role() != Role.DATA) {
      return notDone("%s is an arbiter and has no database".formatted(me));
    }
    Optional<ClusterStatus> status = new NodeClient(settings).ownStatus();
    if (status.isPresent()) {
      return notDone(
          status.get().member(me).filter(MemberRow::isPrimary).isPresent()
              ? "%s is the primary: run regent switchover first, then stop its node".formatted(me)
              : "the node of %s is running: stop it first".formatted(me));
    }
    try {
      report(
          new DataMove(settings.postgres().dataDirectory())
              .to(destination.toAbsolutePath(), this::say));
      return ExitStatus.OK;
    } catch (PostgresException | IOException e) {
      return notDone(Failures.describe(e));
    }
  }

  private void report(DataMove.Result result) {
    say(
        result.changed()
            ? "The database is now in %s. Start the node.".formatted(result.directory())
            : "The database is already in %s. Nothing was changed.".formatted(result.directory()));
    result
        .old()
        .ifPresent(old -> say("When this member is in sync again, delete the old copy: " + old));
    printJson(
        new Output(
            result.directory().toString(),
            result.old().map(Path::toString).orElse(""),
            result.changed()));
  }

  /** The output of {@code --json}. */
  record Output(String directory, String oldCopy, boolean changed) {}
}
