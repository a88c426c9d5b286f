package dev.regent.node.addon.fleet.clusters;

import dev.regent.node.disk.Folders;
import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A shared arbiter's directory, which contains a file {@code NAME.conf} for each cluster.
 *
 * @param path the location of the directory
 */
public record ClusterFiles(Path path) {
  private static final String SUFFIX = ".conf";
  private static final String MOVING = ".moving";

  /** Whether the text is a valid cluster name in this directory. */
  public static boolean isName(String text) {
    return text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  }

  /**
   * Returns a fingerprint of each cluster's file, by cluster name. A fingerprint changes when the
   * file is modified or replaced.
   */
  public SortedMap<String, Map<String, Object>> versions() throws IOException {
    SortedMap<String, Map<String, Object>> versions = new TreeMap<>();
    for (Path file : Folders.list(path, "*" + SUFFIX)) {
      String name = file.getFileName().toString().replaceFirst("\\.conf$", "");
      if (isName(name) && Files.isRegularFile(file)) {
        versions.put(name, Files.readAttributes(file, "unix:ino,ctime"));
      }
    }
    return versions;
  }

  /**
   * Reads a cluster's configuration file.
   *
   * @throws SettingsException if the file is invalid or configures a data member
   */
  public ClusterFile read(String cluster) {
    return ClusterFile.read(cluster, file(cluster), home(cluster));
  }

  /**
   * Returns the first conflict between this cluster and those in the directory, if there is one.
   */
  Optional<String> conflictOf(ClusterFile added) throws IOException {
    return versions().keySet().stream()
        .flatMap(other -> conflict(added, other).stream())
        .findFirst();
  }

  private Optional<String> conflict(ClusterFile added, String other) {
    try {
      return added.conflictWith(read(other));
      // A cluster with an invalid file does not run, and the overview reports its error.
    } catch (SettingsException e) {
      return Optional.empty();
    }
  }

  /** The file in which the shared arbiter stores the address of its web UI. */
  public Path page() {
    return path.resolve(".page");
  }

  /** The directory of the shared arbiter's journal, which holds the newest witness records. */
  public Path journal() {
    return path.resolve(".journal");
  }

  /** The directory of the {@link RecordLock} that the shared arbiter holds while it runs. */
  public Path lock() {
    return path.resolve(".lock");
  }

  /**
   * Returns all witness directories that are at the default location, {@code NAME/witness}. This
   * includes those of clusters that have been removed.
   */
  public List<Path> witnesses() throws IOException {
    return Folders.list(path).stream()
        .map(home -> home.resolve("witness"))
        .filter(Files::isDirectory)
        .toList();
  }

  /** The configuration file of a cluster. */
  public Path file(String cluster) {
    return path.resolve(cluster + SUFFIX);
  }

  /** Returns the destination of each cluster whose move was interrupted, by cluster name. */
  public SortedMap<String, String> moving() throws IOException {
    SortedMap<String, String> moving = new TreeMap<>();
    for (Path file : Folders.list(path, "*" + SUFFIX + MOVING)) {
      String name = file.getFileName().toString().replaceFirst("\\.conf\\.moving$", "");
      if (isName(name) && !Files.exists(file(name)) && Files.exists(departure(name))) {
        moving.put(name, Departure.read(departure(name)).where());
      }
    }
    return moving;
  }

  /** The file that records the destination of a cluster that is moving. */
  Path departure(String cluster) {
    return path.resolve(cluster + MOVING);
  }

  /**
   * The path to which a cluster's configuration file is renamed during a move. The rename stops the
   * cluster's arbiter on this host.
   */
  Path departed(String cluster) {
    return path.resolve(cluster + SUFFIX + MOVING);
  }

  /** The default parent directory of a cluster's certificates and witness record. */
  public Path home(String cluster) {
    return path.resolve(cluster);
  }
}
