package dev.regent.node.addon.setup.bundle;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.api.AddOn;
import dev.regent.node.disk.Folders;
import dev.regent.node.settings.NodeSettings;
import dev.regent.node.settings.SettingsReader;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** A directory with a member's configuration and credentials, such as an unpacked bundle. */
public record MemberFiles(Path folder) {
  public static final String SECRETS = "secrets";
  public static final String TLS = "tls";

  /**
   * The file with the system identifier of the adopted database, by which setup finds its copies.
   */
  public static final String SYSTEM_ID = "adopted-system-id";

  /** The file with the slots of Patroni's members, which its DCS forgets once they have stopped. */
  public static final String PATRONI_SLOTS = "patroni-slots";

  /** Returns the files with which this machine's node runs. */
  public static MemberFiles installed(Host host) {
    return new MemberFiles(host.path(Host.CONFIGURATION));
  }

  /** Whether this machine has a member's configuration. */
  public static boolean areInstalled(Host host) {
    return Files.exists(installed(host).configurationFile());
  }

  public Set<String> adoptedSystemIds() throws IOException {
    return Set.copyOf(lines(SYSTEM_ID));
  }

  public List<String> patroniSlots() throws IOException {
    return lines(PATRONI_SLOTS);
  }

  private List<String> lines(String name) throws IOException {
    Path file = folder.resolve(name);
    return Files.exists(file) ? Files.readAllLines(file) : List.of();
  }

  public Path configurationFile() {
    return folder.resolve(ClusterConfiguration.FILE);
  }

  public Config configuration() {
    return SettingsReader.loadOther(configurationFile(), ConfigFactory.empty());
  }

  /** Reads the settings, without the blocks of the add-ons. */
  public NodeSettings settings() {
    return SettingsReader.read(configuration());
  }

  /** Validates the whole configuration as {@code regent reload} does. */
  public void validate(List<AddOn> addOns) {
    var unused = SettingsReader.readStrictly(AddOn.configured(addOns, this::configuration).get());
  }

  public BackupRepository repository() {
    return new BackupRepository(configuration().getString("regent.backup.repository"));
  }

  /** Returns the contents of the files in a directory by name, without hidden files. */
  public static Map<String, String> contents(Path folder) throws IOException {
    Map<String, String> contents = new TreeMap<>();
    if (Files.isDirectory(folder)) {
      for (Path file : Folders.list(folder).stream().filter(Files::isRegularFile).toList()) {
        String name = String.valueOf(file.getFileName());
        if (!name.startsWith(".")) {
          contents.put(name, Files.readString(file));
        }
      }
    }
    return contents;
  }
}
