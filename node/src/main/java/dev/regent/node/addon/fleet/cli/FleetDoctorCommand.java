package dev.regent.node.addon.fleet.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.view.DoctorCommand;
import dev.regent.protocol.MemberClient.Answer;
import dev.regent.protocol.status.FleetStatus;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Adds {@code --all} to {@code regent doctor}. */
public final class FleetDoctorCommand extends DoctorCommand {
  @Option(
      names = "--all",
      arity = "0..1",
      paramLabel = "HOST:PORT",
      fallbackValue = FleetClient.DEFAULT,
      description =
          "Check the shared arbiter whose web UI is at this address, and each of its clusters. "
              + "Default: ${FALLBACK-VALUE}")
  private @Nullable String all;

  public FleetDoctorCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() {
    if (all == null) {
      return super.call();
    }
    if (report != null) {
      throw usageError("--report describes one cluster: run it without --all, on a data member");
    }
    return switch (FleetClient.client().ask(all).join()) {
      case Answer.Received<FleetStatus>(String text, FleetStatus status) ->
          print(status.findings(), status.clusters().size() + " clusters");
      case Answer.Missing<FleetStatus>(String why, boolean isSlow) ->
          ExitStatus.notDone(spec, FleetClient.noAnswer(all, why));
    };
  }
}
