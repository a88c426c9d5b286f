package dev.regent.node.addon.fleet.cli;

import com.typesafe.config.Config;
import dev.regent.node.cli.view.StatusCommand;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Adds {@code --all} to {@code regent status}. */
public final class FleetStatusCommand extends StatusCommand {
  @Option(
      names = "--all",
      arity = "0..1",
      paramLabel = "HOST:PORT",
      fallbackValue = FleetClient.DEFAULT,
      description =
          "List all clusters of the shared arbiter whose web UI is at this address, those with"
              + " problems first. Default: ${FALLBACK-VALUE}")
  private @Nullable String all;

  public FleetStatusCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws InterruptedException {
    return all == null ? super.call() : new FleetTable(spec, printsJson(), usesColours()).show(all);
  }
}
