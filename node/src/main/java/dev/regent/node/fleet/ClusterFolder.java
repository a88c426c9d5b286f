package dev.regent.node.fleet;

import dev.regent.node.settings.SettingsException;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The folder with a file {@code NAME.conf} for each cluster.
 *
 * @param path of the folder
 */
public record ClusterFolder(Path path) {
  private static final String END = ".conf";
  private static final String MOVING = ".moving";

  /** Whether a cluster can be called so here. */
  public static boolean isName(String text) {
    return text.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  }

  /**
   * Which files there are, by the clusters' names. The value changes when a file is changed or
   * replaced.
   */
  public SortedMap<String, Map<String, Object>> versions() throws IOException {
    SortedMap<String, Map<String, Object>> versions = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*" + END)) {
      for (Path file : files) {
        String name = file.getFileName().toString().replaceFirst("\\.conf$", "");
        if (isName(name) && Files.isRegularFile(file)) {
          versions.put(name, Files.readAttributes(file, "unix:ino,ctime"));
        }
      }
    }
    return versions;
  }

  /**
   * Reads the file of a cluster.
   *
   * @throws SettingsException if it has a mistake, or is for a data member
   */
  public ClusterFile read(String cluster) {
    return ClusterFile.read(cluster, file(cluster), home(cluster));
  }

  /** Why this cluster does not fit to the others in the folder; empty if it does. */
  Optional<String> conflictOf(ClusterFile added) throws IOException {
    return versions().keySet().stream()
        .flatMap(other -> conflict(added, other).stream())
        .findFirst();
  }

  private Optional<String> conflict(ClusterFile added, String other) {
    try {
      return added.conflictWith(read(other));
    } catch (SettingsException e) { // It does not run either, and its own line says why.
      return Optional.empty();
    }
  }

  /** The file in which the process that runs the arbiters says where its page is. */
  public Path page() {
    return path.resolve(".page");
  }

  /** The folder in which the process that runs the arbiters has their newest records. */
  public Path journal() {
    return path.resolve(".journal");
  }

  /** The folder of the {@link RecordLock} that the process holds that runs the arbiters. */
  public Path lock() {
    return path.resolve(".lock");
  }

  /** The witnesses' folders that are at their usual place, those of removed clusters too. */
  public List<Path> witnesses() throws IOException {
    try (Stream<Path> homes = Files.list(path)) {
      return homes.map(home -> home.resolve("witness")).filter(Files::isDirectory).toList();
    }
  }

  /** The file of that cluster. */
  public Path file(String cluster) {
    return path.resolve(cluster + END);
  }

  /** The clusters whose move to another arbiter was interrupted, and where each is moving. */
  public SortedMap<String, String> moving() throws IOException {
    SortedMap<String, String> moving = new TreeMap<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(path, "*" + END + MOVING)) {
      for (Path file : files) {
        String name = file.getFileName().toString().replaceFirst("\\.conf\\.moving$", "");
        if (isName(name) && !Files.exists(file(name)) && Files.exists(departure(name))) {
          moving.put(name, Departure.read(departure(name)).where());
        }
      }
    }
    return moving;
  }

  /** The file that says where a cluster is moving. */
  Path departure(String cluster) {
    return path.resolve(cluster + MOVING);
  }

  /** The configuration of a cluster whose arbiter has ended here, to move. */
  Path departed(String cluster) {
    return path.resolve(cluster + END + MOVING);
  }

  /** The folder with the cluster's certificates and record, unless its file names others. */
  public Path home(String cluster) {
    return path.resolve(cluster);
  }
}
