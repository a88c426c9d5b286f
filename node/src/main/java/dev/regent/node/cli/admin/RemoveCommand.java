package dev.regent.node.cli.admin;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.cli.command.ResultCommand;
import dev.regent.node.cli.command.Usage;
import dev.regent.node.settings.NodeSettings;
import dev.regent.protocol.messages.OperatorCommand;
import dev.regent.protocol.status.ClusterStatus;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a member from the cluster and waits until the removal is complete. */
@Command(
    name = "remove",
    description = {
      "Removes a member from a running cluster, whether its node is running or"
          + " permanently lost.",
      "The member is first removed from synchronous replication, then from the"
          + " voters, and then from the member list. Its node then stops."
    },
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "The primary cannot be removed: run regent switchover first. You also"
          + " cannot remove a member that the cluster needs to survive a failure: add"
          + " its replacement first. If the replacement does not have its data within 30 s, the"
          + " command is refused: repeat it when the clone has finished.",
      "Also update regent.members in application.conf on the other members: add the replacement,"
          + " and remove this member. A node does not start if that list has fewer than three"
          + " members or two data members. The edit is not urgent, because the recorded member list"
          + " overrides the file.",
      "Run this command on any other member.",
      "Exit status: 0 done, 1 refused (nothing was changed) or not finished in time, 2 wrong "
          + "usage."
    })
public final class RemoveCommand extends ResultCommand {
  private static final Duration RECORDING_TIMEOUT = Duration.ofSeconds(30);

  @Parameters(paramLabel = "NAME", description = "The member to remove.")
  private String name = "";

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "How long to wait for the removal. Default: ${DEFAULT-VALUE}")
  private int timeout = 120;

  public RemoveCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    Usage.checkSeconds(spec, "--timeout", timeout);
    NodeSettings settings = settingsIgnoringErrors();
    if (settings.me().name().name().equals(name)) {
      return notDone("%s cannot remove itself: run this command on another member".formatted(name));
    }
    NodeClient node = new NodeClient(settings);
    Predicate<ClusterStatus> gone = told -> told.member(name).isEmpty();
    if (node.status().filter(gone).isPresent()) {
      return notDone("%s is not a member: regent status lists the members".formatted(name));
    }
    Optional<String> failure =
        node.sendUntilRecorded(
            new OperatorCommand.Remove(Usage.member(spec, name)),
            told -> told.member(name).filter(row -> !row.leaving()).isEmpty(),
            RECORDING_TIMEOUT);
    if (failure.isPresent()) {
      return notDone(failure.get());
    }
    if (node.status().filter(gone).isEmpty()) {
      say("removing %s: commits and elections will no longer depend on it".formatted(name));
    }
    if (node.await(Duration.ofSeconds(timeout), gone).isEmpty()) {
      return notDone(
          ("accepted, but %s is still a member after %d s. The removal continues in"
                  + " the background: regent status shows when it is done")
              .formatted(name, timeout));
    }
    say("%s is removed".formatted(name));
    printJson(new Output(name, true));
    return ExitStatus.OK;
  }

  /** The output of {@code --json}. */
  record Output(String member, boolean removed) {}
}
