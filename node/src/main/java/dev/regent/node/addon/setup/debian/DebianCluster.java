package dev.regent.node.addon.setup.debian;

import dev.regent.node.addon.setup.host.Host;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A cluster that {@code pg_lsclusters} lists.
 *
 * @param data its data directory according to Debian's configuration
 */
public record DebianCluster(String version, String name, int port, Path data) {
  /** Matches the columns up to the data directory. The column after it is the log file. */
  private static final Pattern LINE =
      Pattern.compile("(\\S+) +(\\S+) +(\\d+) +\\S+ +\\S+ +(/.*?) +\\S+ *");

  /** The lowest object ID, and thus file name, of an object that a user has created. */
  private static final long FIRST_USER_OID = 16384;

  /** Returns all clusters. There are none on a machine without Debian's tools. */
  public static List<DebianCluster> all(Host host) throws IOException {
    if (!host.has("pg_lsclusters")) {
      return List.of();
    }
    return host.programs()
        .run("pg_lsclusters", "--no-header")
        .orFail()
        .text()
        .lines()
        .map(LINE::matcher)
        .filter(Matcher::matches)
        .map(
            line ->
                new DebianCluster(
                    line.group(1),
                    line.group(2),
                    Integer.parseInt(line.group(3)),
                    Path.of(line.group(4))))
        .toList();
  }

  public static Optional<DebianCluster> onPort(Host host, int port) throws IOException {
    return all(host).stream().filter(each -> each.port == port).findFirst();
  }

  /** Whether a user has created a database, a table or a tablespace in it. */
  public boolean hasData() throws IOException {
    for (Path folder : List.of(data.resolve("base"), data.resolve("pg_tblspc"))) {
      if (Files.isDirectory(folder) && hasUserObject(folder, 2)) {
        return true;
      }
    }
    return false;
  }

  /** Reads only file names, because a running server may delete a file at any time. */
  private static boolean hasUserObject(Path folder, int depth) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path entry : entries.toList()) {
        String file = String.valueOf(entry.getFileName());
        if (file.matches("\\d{1,10}")
            && (Long.parseLong(file) >= FIRST_USER_OID
                || (depth > 1 && Files.isDirectory(entry) && hasUserObject(entry, depth - 1)))) {
          return true;
        }
      }
    }
    return false;
  }

  /** Returns the path of one of the PostgreSQL programs of this cluster's version. */
  Path program(Host host, String program) {
    return host.path("/usr/lib/postgresql/%s/bin/%s".formatted(version, program));
  }

  /** Returns the name by which Debian's tools refer to the cluster, such as 17/main. */
  public String title() {
    return version + "/" + name;
  }
}
