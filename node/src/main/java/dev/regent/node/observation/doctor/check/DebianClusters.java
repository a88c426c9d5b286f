package dev.regent.node.observation.doctor.check;

import dev.regent.node.api.Check;
import dev.regent.node.disk.Folders;
import dev.regent.protocol.status.Finding;
import dev.regent.protocol.status.ProblemCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Warns if a cluster in Debian's configuration has this member's data directory, because {@code
 * pg_dropcluster} would then delete the data.
 *
 * @param configuration the directory with a subdirectory VERSION/NAME for each cluster
 */
public record DebianClusters(Path configuration, Path data) implements Check {
  private static final Pattern DATA_DIRECTORY =
      Pattern.compile("(?m)^\\h*data_directory\\h*=?\\h*'([^'\n]+)'");

  @Override
  public List<Finding> findings() {
    return children(configuration)
        .flatMap(DebianClusters::children)
        .filter(this::hasData)
        .map(
            cluster ->
                Finding.warning(
                    ProblemCode.DATA_DIRECTORY_UNPROTECTED,
                    "Debian's cluster %s has this member's data directory, so pg_dropcluster would delete the data"
                        .formatted(configuration.relativize(cluster)),
                    "run regent setup --protect-data as root on this member"))
        .toList();
  }

  private static Stream<Path> children(Path folder) {
    try {
      return Folders.list(folder).stream().sorted();
    } catch (IOException e) {
      return Stream.empty(); // Other distributions have no such directory.
    }
  }

  private boolean hasData(Path cluster) {
    try {
      byte[] text = Files.readAllBytes(cluster.resolve("postgresql.conf"));
      List<MatchResult> lines =
          DATA_DIRECTORY.matcher(new String(text, StandardCharsets.UTF_8)).results().toList();
      return !lines.isEmpty() && Files.isSameFile(Path.of(lines.getLast().group(1)), data);
    } catch (IOException | InvalidPathException e) {
      return false; // The cluster is incomplete or belongs to another user.
    }
  }
}
