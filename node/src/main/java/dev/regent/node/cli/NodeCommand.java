package dev.regent.node.cli;

import com.typesafe.config.Config;
import dev.regent.node.consensus.witness.RecordFile;
import dev.regent.node.disk.FileModes;
import dev.regent.node.disk.LocalDisk;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsException;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.WrittenSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Command;

/** Runs the member's node and returns its exit status. */
@Command(
    name = "node",
    description =
        "Runs the node and PostgreSQL for the member that REGENT_MEMBER names."
            + " SIGTERM stops both; a primary switches over first.",
    mixinStandardHelpOptions = true)
final class NodeCommand implements Callable<Integer> {
  /** logback.xml prints this system property in every log line. */
  private static final String MEMBER_PROPERTY = "regent.member";

  private final NodeEntry node;
  private final Supplier<Config> configuration;

  NodeCommand(NodeEntry node, Supplier<Config> configuration) {
    this.node = node;
    this.configuration = configuration;
  }

  @Override
  public Integer call() throws Exception {
    Config config;
    try {
      config = configuration.get();
    } catch (SettingsException e) {
      // Damaged cluster settings are the only error that the node can repair.
      if (!repair(SettingsReader.readLeniently(configuration).settings())) {
        throw e;
      }
      config = configuration.get();
    }
    NodeSettings settings = SettingsReader.read(config);
    if (repair(settings)) {
      config = configuration.get();
      settings = SettingsReader.read(config);
    }
    // Do not create the logger earlier: its pattern includes the system property that was just set.
    SettingsReader.warnings(config)
        .forEach(
            warning ->
                LoggerFactory.getLogger(NodeCommand.class).warn("configuration: {}", warning));
    return node.run(settings, WrittenSettings.of(config));
  }

  /**
   * Repairs the witness directory, and returns whether it has changed. The other members restore
   * the contents of a file that is set aside.
   */
  private static boolean repair(NodeSettings settings) throws IOException {
    System.setProperty(MEMBER_PROPERTY, settings.me().name().name());
    Path folder = settings.witnessDirectory();
    boolean restored = Files.isDirectory(folder) && FileModes.restore(folder.toRealPath(), 1);
    new RecordFile(new LocalDisk(), folder).setAsideIfDamaged();
    return ClusterSettingsFile.in(folder).setAsideIfDamaged() || restored;
  }
}
