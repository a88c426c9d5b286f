package dev.regent.playground;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.regent.playground.cluster.Cluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A class data sharing archive for the nodes of all test clusters. Loading classes is most of the
 * processor time of a node's start, and the tests start dozens of nodes and commands. The first
 * cluster records which classes it loads. A JVM that cannot use the archive starts without it.
 */
final class ClassArchive {
  private static @Nullable Path archive;

  private ClassArchive() {}

  /** Makes a prepared cluster use the archive, if an earlier cluster has created it. */
  static synchronized void offer(Cluster cluster) {
    if (archive != null) {
      addOptions(cluster, "-XX:SharedArchiveFile=" + archive, "-Xlog:cds*=off");
    }
  }

  static synchronized boolean isMissing() {
    return archive == null;
  }

  /** Starts a prepared cluster, and creates the archive if there is none yet. */
  static synchronized void start(Cluster cluster, Runnable awaitStarted) {
    if (archive != null) {
      cluster.start();
      return;
    }
    try {
      Path lists = cluster.folder().resolve("class-lists");
      cluster.plan().account().makeFolder(lists);
      String original = Files.readString(options(cluster));
      addOptions(cluster, "-XX:DumpLoadedClassList=" + lists.resolve("%p"));
      cluster.start();
      awaitStarted.run();
      assertDoesNotThrow(
          () -> new Operator(cluster, cluster.members().getFirst().name()).exec("doctor"));
      Files.writeString(options(cluster), original);
      archive = dump(cluster, merge(lists));
      offer(cluster);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The numbers of the classes are removed, because each list has its own. */
  private static Path merge(Path lists) throws IOException {
    List<String> all = new ArrayList<>();
    try (Stream<Path> files = Files.list(lists)) {
      for (Path file : files.toList()) {
        // A member still appends to its list, so the last line may be incomplete.
        List<String> lines = Files.readAllLines(file);
        all.addAll(lines.subList(0, lines.size() - 1));
      }
    }
    return Files.write(
        lists.resolve("all"),
        all.stream()
            .filter(line -> !line.contains(" source: "))
            .map(line -> line.replaceFirst(" id: .*", ""))
            .distinct()
            .toList());
  }

  private static Path dump(Cluster cluster, Path list) throws IOException {
    Path file = Files.createTempFile("regent", ".jsa");
    file.toFile().deleteOnExit();
    List<String> options =
        List.of(
            "-Xshare:dump",
            "-Xmixed",
            "-Xmx512m",
            "-XX:SharedClassListFile=" + list,
            "-XX:SharedArchiveFile=" + file);
    Path log = cluster.folder().resolve("class-archive.txt");
    Process java =
        new ProcessBuilder(cluster.installation().program("node", options))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    assertThat(java.onExit().join().exitValue()).as("%s", Files.readString(log)).isZero();
    // The members may run as another user.
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
  }

  private static void addOptions(Cluster cluster, String... options) {
    try {
      Stream<String> quoted = Stream.of(options).map(option -> '"' + option + '"');
      Path file = options(cluster);
      Files.write(file, Stream.concat(Files.readAllLines(file).stream(), quoted).toList());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path options(Cluster cluster) {
    return cluster.installation().folder().resolve("node.options");
  }
}
