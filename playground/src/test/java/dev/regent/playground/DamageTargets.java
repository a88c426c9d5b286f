package dev.regent.playground;

import dev.regent.playground.cluster.Cluster;
import dev.regent.playground.cluster.Member;
import dev.regent.playground.cluster.Members;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Draws one of the files that a member's PostgreSQL and node use. It draws a group first, because
 * nine in ten files are catalogs that no session ever reads.
 *
 * @param database the directory of the application's database, relative to the data directory
 */
record DamageTargets(Cluster cluster, Member member, String database) {
  private static final long FIRST_USER_OID = 16_384;

  /** The groups of files, and how often each is drawn in relation to the others. */
  enum Group {
    TOP_LEVEL(4),
    OF_REGENT(4),
    WITNESS(3),
    WAL(4),
    GLOBAL(4),
    CATALOG(4),
    TABLE(3),
    OTHER_DATABASE(2),
    TRANSACTIONS_AND_SLOTS(4),
    SOCKET_AND_MEMORY(2),
    CERTIFICATE(1);

    private final int weight;

    Group(int weight) {
      this.weight = weight;
    }
  }

  Path home() {
    return cluster.folder().resolve(member.name());
  }

  Path draw(Random random) throws IOException {
    Map<Group, List<Path>> files = files().sorted().collect(Collectors.groupingBy(this::group));
    List<Group> lots =
        Stream.of(Group.values())
            .filter(group -> System.getProperty("damage.group", group.name()).equals(group.name()))
            .flatMap(group -> Collections.nCopies(group.weight, group).stream())
            .toList();
    while (true) {
      List<Path> group = files.getOrDefault(lots.get(random.nextInt(lots.size())), List.of());
      if (!group.isEmpty()) {
        return group.get((int) (random.nextDouble() * group.size()));
      }
    }
  }

  /**
   * Draws a file of the data directory, because two lost witness records are beyond the guarantees.
   */
  Path drawFromData(Random random) throws IOException {
    Path file = draw(random);
    return file.startsWith(home().resolve("data")) ? file : drawFromData(random);
  }

  private Stream<Path> files() throws IOException {
    List<Path> all = new ArrayList<>(sharedMemory());
    for (String folder : List.of("data", "data.socket", "witness")) {
      add(home().resolve(folder), all);
    }
    add(cluster.folder().resolve("certificates").resolve(member.name()), all);
    return all.stream();
  }

  /** Unlike {@link Files#walk}, this tolerates files that a running server deletes meanwhile. */
  private static void add(Path path, List<Path> files) {
    String[] names = path.toFile().list();
    if (names == null) {
      Optional.of(path).filter(Files::exists).ifPresent(files::add);
    } else {
      Stream.of(names).forEach(name -> add(path.resolve(name), files));
    }
  }

  /** The segments that this member's own PostgreSQL processes have mapped. */
  Set<Path> sharedMemory() {
    return (member.runs() ? Members.processes(member) : Stream.<ProcessHandle>empty())
        .flatMap(DamageTargets::mappings)
        .filter(line -> line.matches(".* /dev/shm/PostgreSQL\\.\\d+"))
        .map(line -> Path.of(line.substring(line.indexOf('/'))))
        .collect(Collectors.toSet());
  }

  private static Stream<String> mappings(ProcessHandle process) {
    try {
      return Files.readAllLines(Path.of("/proc/" + process.pid() + "/maps")).stream();
    } catch (IOException e) {
      return Stream.empty(); // It has exited.
    }
  }

  Group group(Path file) {
    Path data = home().resolve("data");
    if (!file.startsWith(data)) {
      return file.startsWith(home().resolve("witness"))
          ? Group.WITNESS
          : file.startsWith(cluster.folder().resolve("certificates"))
              ? Group.CERTIFICATE
              : Group.SOCKET_AND_MEMORY;
    }
    Path relative = data.relativize(file);
    String name = file.toFile().getName();
    if (relative.getNameCount() == 1 || name.equals("pg_control")) {
      return name.startsWith("regent.") ? Group.OF_REGENT : Group.TOP_LEVEL;
    }
    if (relative.startsWith(database)) {
      return name.matches("\\d+") && Long.parseLong(name) >= FIRST_USER_OID
          ? Group.TABLE
          : Group.CATALOG;
    }
    return switch (relative.getName(0).toString()) {
      case "pg_wal" -> Group.WAL;
      case "global" -> Group.GLOBAL;
      case "base" -> Group.OTHER_DATABASE;
      default -> Group.TRANSACTIONS_AND_SLOTS;
    };
  }
}
