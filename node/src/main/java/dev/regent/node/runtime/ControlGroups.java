package dev.regent.node.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the control groups of this process, in versions 1 and 2; see cgroups(7).
 *
 * @param root the directory that contains {@code proc} and {@code sys}
 */
public record ControlGroups(Path root) {
  private static final Pattern QUOTA_AND_PERIOD = Pattern.compile("\\s*(\\d+)\\s+(\\d+)\\s*");

  private static final String UNIFIED = "";

  /** Returns the directories that may limit this process, beginning with the innermost. */
  public List<Path> of(String controller) {
    List<Path> groups = new ArrayList<>();
    for (String hierarchy : List.of(controller, UNIFIED)) {
      // In a container, the directory of its cgroup may be the top of the mount.
      Path top = root.resolve("sys/fs/cgroup").resolve(hierarchy);
      Path group = path(hierarchy).map(it -> top.resolve(it.substring(1)).normalize()).orElse(null);
      for (; group != null && group.startsWith(top); group = group.getParent()) {
        groups.add(group);
      }
    }
    return groups.stream().filter(Files::isDirectory).toList();
  }

  /** Returns the lowest CPU limit of this process's groups, in CPUs; infinity if there is none. */
  public double cpuLimit() {
    return of("cpu").stream()
        .mapToDouble(ControlGroups::cpuLimit)
        .reduce(Double.POSITIVE_INFINITY, Math::min);
  }

  static double cpuLimit(Path group) {
    Matcher limit =
        QUOTA_AND_PERIOD.matcher(
            Stream.of("cpu.max", "cpu.cfs_quota_us", "cpu.cfs_period_us")
                .map(name -> read(group.resolve(name)))
                .collect(Collectors.joining(" ")));
    return limit.matches()
        ? Double.parseDouble(limit.group(1)) / Double.parseDouble(limit.group(2))
        : Double.POSITIVE_INFINITY;
  }

  private Optional<String> path(String controller) {
    return read(root.resolve("proc/self/cgroup"))
        .lines()
        .map(line -> line.split(":", 3))
        .filter(fields -> List.of(fields[1].split(",", -1)).contains(controller))
        .map(fields -> fields[2])
        .findFirst();
  }

  /** Returns the text of a file of the kernel; an empty text if this kernel does not offer it. */
  static String read(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      return "";
    }
  }
}
