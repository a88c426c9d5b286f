package dev.regent.node;

import dev.regent.node.addon.backup.BackupAddOn;
import dev.regent.node.addon.cache.CacheAddOn;
import dev.regent.node.addon.fleet.FleetAddOn;
import dev.regent.node.addon.pooler.PoolerAddOn;
import dev.regent.node.addon.setup.SetupAddOn;
import dev.regent.node.addon.upgrade.UpgradeAddOn;
import dev.regent.node.api.AddOn;
import dev.regent.node.cli.Regent;
import dev.regent.node.runtime.LogQueue;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.Overlay;
import dev.regent.node.wiring.Node;
import java.util.List;

/**
 * The program's entry point. {@code regent node} and {@code regent arbiter} run servers; the other
 * commands are command line tools.
 */
public final class Main {
  private Main() {}

  /** Runs the command and exits with its status. */
  public static void main(String... arguments) {
    String first = arguments.length == 0 ? "" : arguments[0];
    System.exit(
        Regent.commandLine(
                first, Main::runNode, addOns(), () -> Overlay.withStored(SettingsReader.loadOwn()))
            .execute(arguments));
  }

  /** Returns the optional features (add-ons). This is the only class that lists them. */
  public static List<AddOn> addOns() {
    return List.of(
        new UpgradeAddOn(),
        new BackupAddOn(),
        new PoolerAddOn(),
        new CacheAddOn(),
        new FleetAddOn(Main::addOns),
        new SetupAddOn(Main::addOns));
  }

  /**
   * Runs a node and returns its exit status. The other commands do not initialize logging, because
   * initializing it would take longer than most of those commands need to finish.
   */
  private static int runNode(NodeSettings settings, WrittenSettings written) {
    try {
      return Node.run(settings, written, addOns());
    } finally {
      LogQueue.drain();
    }
  }
}
