package dev.regent.node.cli.config;

import com.typesafe.config.Config;
import dev.regent.node.cli.command.ExitStatus;
import dev.regent.node.cli.command.Json;
import dev.regent.node.cli.command.NodeClient;
import dev.regent.node.disk.Ownership;
import dev.regent.node.network.settings.SettingsReport;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import dev.regent.node.settings.cluster.ClusterSettings;
import dev.regent.node.settings.cluster.ClusterSettingsFile;
import dev.regent.node.settings.cluster.SettingKeys;
import dev.regent.protocol.messages.ClusterSetting;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Removes a cluster setting. */
@Command(
    name = "unset",
    description =
        "Removes a cluster setting, so that every member uses the value in its"
            + " application.conf or the default again.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "Exit status: 0 the setting is removed, 1 the removal was rejected, the result is unknown,"
          + " or a member could not apply it."
    })
final class UnsetCommand extends ConfigRequest {
  @Parameters(paramLabel = "KEY", completionCandidates = Keys.class, description = Keys.DESCRIPTION)
  private String key = "";

  @Option(
      names = "--offline",
      description =
          "Remove the setting on this member while its node is stopped. Use this if the setting"
              + " keeps the node from starting. The removal reaches the other members when the"
              + " node starts.")
  private boolean offline;

  UnsetCommand(Supplier<Config> configuration) {
    super(configuration);
  }

  @Override
  public Integer call() throws IOException {
    return offline ? removeFromFile(SettingKeys.of(key)) : send(Body.unset(key));
  }

  private int removeFromFile(String name) throws IOException {
    NodeSettings settings = SettingsReader.readLeniently(configuration).settings();
    if (new NodeClient(settings).status().isPresent()) {
      return notDone("the node is running: stop it first, or run this command without --offline");
    }
    ClusterSettingsFile file = ClusterSettingsFile.in(settings.witnessDirectory());
    // The node could not read a file that another user has written.
    if (!Files.notExists(file.path()) && Ownership.of(file.path()) != Ownership.ofProcess()) {
      return notDone("run this command as the owner of " + file.path());
    }
    ClusterSettings stored = file.read();
    Optional<ClusterSetting> latest = stored.latest(name).filter(it -> it.value().isPresent());
    if (latest.isEmpty()) {
      return notDone(
          "%s is not a cluster setting on this member, which has these: %s"
              .formatted(name, stored.values().keySet()));
    }
    // With the lowest possible version, a correction on the other members supersedes this removal.
    long version = latest.get().version();
    file.write(
        stored.merge(
            List.of(
                new ClusterSetting(
                    name, Optional.empty(), version + 1, version, settings.me().name()))));
    String sentence =
        "removed %s on %s; the removal reaches the other members when this node starts"
            .formatted(name, settings.me().name().name());
    print(
        json
            ? Json.pretty(new SettingsReport(sentence, List.of(), List.of(), List.of()))
            : sentence);
    return ExitStatus.OK;
  }
}
