package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.Host;
import dev.regent.node.addon.setup.host.LocalServer;
import dev.regent.node.addon.setup.host.SetupException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A cluster that {@code pg_lsclusters} lists.
 *
 * @param data its data directory according to Debian's configuration
 */
public record DebianCluster(String version, String name, int port, Path data)
    implements LocalServer {
  /** The start of the name of the directory that replaces the data directory of a taken cluster. */
  static final String PLACEHOLDER = "managed-by-regent-";

  /** Matches the version, the name and the port. A cluster without a port is not listed. */
  private static final Pattern FIRST_COLUMNS = Pattern.compile("(\\S+) +(\\S+) +(\\d+) ");

  /** Returns all clusters. There are none on a machine without Debian's tools. */
  public static List<DebianCluster> all(Host host) throws IOException {
    if (!host.has("pg_lsclusters")) {
      return List.of();
    }
    List<String> lines = host.programs().run("pg_lsclusters").orFail().bytes().lines().toList();
    // The last two columns may contain spaces, so only the header shows where they begin.
    String header = lines.isEmpty() ? "" : lines.getFirst();
    int start = header.indexOf("Data directory");
    int end = header.indexOf("Log file");
    if (start < 0 || end < start) {
      throw new SetupException("the output of pg_lsclusters has an unknown format: %s", header);
    }
    List<DebianCluster> clusters = new ArrayList<>();
    for (String line : lines) {
      Matcher columns = FIRST_COLUMNS.matcher(line);
      if (columns.lookingAt()) {
        byte[] data = line.substring(start, end).strip().getBytes(StandardCharsets.ISO_8859_1);
        clusters.add(
            new DebianCluster(
                columns.group(1),
                columns.group(2),
                Integer.parseInt(columns.group(3)),
                Path.of(new String(data, StandardCharsets.UTF_8))));
      }
    }
    return clusters;
  }

  public static Optional<DebianCluster> onPort(Host host, int port) throws IOException {
    return all(host).stream().filter(each -> each.port == port).findFirst();
  }

  /**
   * Throws if its files are missing, because setup would otherwise replace a database that it
   * cannot see with an empty one.
   */
  @Override
  public boolean hasData() throws IOException {
    if (!Files.isDirectory(data.resolve("base")) && !isPlaceholder()) {
      throw new SetupException(
          "the data directory of PostgreSQL's cluster %s is missing or empty (%s): mount its disk,"
              + " or run pg_dropcluster %s %s if you no longer need that cluster",
          title(), data, version, name);
    }
    return LocalServer.super.hasData();
  }

  boolean isPlaceholder() {
    return String.valueOf(data.getFileName()).startsWith(PLACEHOLDER);
  }

  /** Whether this is the cluster's data directory, possibly through a symbolic link. */
  public boolean uses(Path directory) throws IOException {
    return Files.exists(data) && Files.exists(directory) && Files.isSameFile(data, directory);
  }

  /** Returns the directory with its configuration files. */
  public Path configuration(Host host) {
    return host.path("/etc/postgresql/" + title());
  }

  @Override
  public Optional<String> unit() {
    return Optional.of("postgresql@%s-%s".formatted(version, name));
  }

  @Override
  public List<String> psql() {
    return List.of("psql", "-p", String.valueOf(port));
  }

  @Override
  public Path program(Host host, String program) {
    return host.path("/usr/lib/postgresql/%s/bin/%s".formatted(version, program));
  }

  /** Returns the name by which Debian's tools refer to the cluster, such as 17/main. */
  @Override
  public String title() {
    return version + "/" + name;
  }
}
