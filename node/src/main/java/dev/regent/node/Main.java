package dev.regent.node;

import dev.regent.node.addon.api.AddOn;
import dev.regent.node.addon.backup.BackupAddOn;
import dev.regent.node.addon.fleet.ClusterFolder;
import dev.regent.node.addon.pooler.PoolerAddOn;
import dev.regent.node.addon.upgrade.UpgradeAddOn;
import dev.regent.node.cli.NodeEntry;
import dev.regent.node.cli.Regent;
import dev.regent.node.runtime.LogQueue;
import dev.regent.node.runtime.WithoutManifests;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.wiring.Fleet;
import dev.regent.node.wiring.Node;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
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
        Regent.commandLine(first, new Nodes(), addOns(), SettingsReader::loadOwn)
            .execute(arguments));
  }

  /** Returns the optional features. No other class names them. */
  public static List<AddOn> addOns() {
    return List.of(new UpgradeAddOn(), new BackupAddOn(), new PoolerAddOn());
  }

  /**
   * Starts a node or a shared arbiter. The other commands do not initialize logging, because that
   * would take longer than most of them run.
   */
  private static final class Nodes implements NodeEntry {
    @Override
    public int run(NodeSettings settings, WrittenSettings written) {
      try {
        return Node.run(settings, written, addOns());
      } finally {
        LogQueue.drain();
      }
    }

    @Override
    public int runArbiter(Path clusters, InetSocketAddress page)
        throws IOException, InterruptedException {
      WithoutManifests.install();
      return Fleet.run(new ClusterFolder(clusters), page, addOns());
    }
  }
}
